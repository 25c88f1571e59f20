#!/usr/bin/env bash
# A multi-primary table on three nodes: SQL, a backup and a change of replicas work. SQL goes on while a
# node is down, which misses more writes than the logs keep and then catches up. Then one node restarts
# alone and accepts writes, which the others have once they are back. At last a lost node is replaced.
set -euo pipefail
. "$(dirname "$0")/cluster.sh"
adjacent_ports=1

expect() { # TEXT COMMAND...
    local wanted=$1 got
    shift
    got=$("$@") || fail "failed: $*"
    grep -q "$wanted" <<<"$got" || fail "$*: expected $wanted, got $got"
}

sql() { # N STATEMENTS
    "$capstan" sql "$(sql_url "$1")" -c "$2"
}

# Waits until the replica on node N has exactly the imported rows.
await_rows() { # N
    for _ in $(seq 20); do
        on "$1" kv scan --table many --consistency eventual | LC_ALL=C sort | cmp -s - "$work/rows" && return
        sleep 2
    done
    fail "n$1 has other rows than were written"
}

begin_cluster
on 1 table create carts --replication multi_primary --conflict lww --shards 2 --consistency causal
on 1 kv put ann milk --table carts --session "$work/session"
expect milk on 2 kv get ann --table carts --session "$work/session"
expect apples sql 1 "create table notes (id int primary key, body text)
    with (replication = 'multi_primary', conflict = 'lww', shards = 2);
    create table orders (id int primary key);
    insert into notes values (1, 'apples'); select body from notes where id = 1"
on 2 backup create "$work/backups"
on 2 backup restore "$work/backups" --table carts --rename carts=copy
expect milk on 3 kv get ann --table copy --replies all
on 1 table alter copy --replicas 1
expect milk on 3 kv get ann --table copy
on 1 table drop copy
said "SQL, backup and alter work"

on 1 table create many --replication multi_primary --conflict lww --shards 1
on 3 kv put deleted soon --table many --replies all
kill_node 3
sql 1 "insert into orders values (1)"
expect pears sql 1 "insert into notes values (2, 'pears'); select body from notes"
said "SQL reads and writes while n3 is down"

on 1 kv delete deleted --table many
seq 20000 | awk '{ print "key-" $1 "\t" $1 }' | LC_ALL=C sort >"$work/rows"
on 1 kv import "$work/rows" --table many
start_node 3
await_rows 3
said "n3 has caught up"

kill_node 1 2 3
start_node 3
on 3 kv put bob bread --table carts --session "$work/alone"
expect bread on 3 kv get bob --table carts --session "$work/alone"
expect pears "$capstan" sql "$(sql_url 3)" -c "set capstan.consistency = 'eventual'" -c "select body from notes"
expect plums sql 3 "insert into notes values (3, 'plums'); select body from notes"
said "n3 accepts writes alone after a restart"

launch_node 1
launch_node 2
for n in 1 2; do await_node "$n"; done
await_readiness
expect bread on 1 kv get bob --table carts --session "$work/alone"
said "the others have the write"

kill_node 3
add_node 4
on 1 node replace n3 --with n4
await_rows 4
expect bread on 4 kv get bob --table carts --session "$work/alone"
expect plums sql 4 "select body from notes"
said "n4 has replaced n3"
