#!/usr/bin/env bash
# A multi-primary table on three nodes: SQL, a backup and a change of replicas work. Then one node
# restarts alone and accepts a write, which the others have once they are back.
set -euo pipefail
. "$(dirname "$0")/cluster.sh"
adjacent_ports=1

expect() { # TEXT COMMAND...
    local wanted=$1 got
    shift
    got=$("$@") || fail "failed: $*"
    grep -q "$wanted" <<<"$got" || fail "$*: expected $wanted, got $got"
}

begin_cluster
on 1 table create carts --replication multi_primary --conflict lww --shards 2
on 1 kv put ann milk --table carts --session "$work/session"
expect milk on 2 kv get ann --table carts --session "$work/session"
expect apples "$capstan" sql "$(sql_url 1)" -c "create table notes (id int primary key, body text)
    with (replication = 'multi_primary', conflict = 'lww', shards = 2);
    insert into notes values (1, 'apples'); select body from notes where id = 1"
on 2 backup create "$work/backups"
on 2 backup restore "$work/backups" --table carts --rename carts=copy
expect milk on 3 kv get ann --table copy --replies all
on 1 table alter copy --replicas 1
expect milk on 3 kv get ann --table copy
said "SQL, backup and alter work"

kill_node 1 2 3
launch_node 3
for _ in $(seq 20); do on 3 kv put bob bread --table carts --session "$work/alone" 2>/dev/null && break; sleep 1; done
expect bread on 3 kv get bob --table carts --session "$work/alone"
said "n3 accepts writes alone after a restart"

launch_node 1
launch_node 2
for n in 1 2 3; do await_node "$n"; done
expect bread on 1 kv get bob --table carts --session "$work/alone"
said "the others have the write"
