#!/usr/bin/env bash
# Takes a full and an incremental backup while pgbench transfers money, the second one with a node down. Restores them
# into a new cluster of one node, kills the restore, and repeats it. The balances of both backups must add up.
#   scripts/live/backup-bank.sh [SCALE]     100,000 accounts each; 10 by default
# The last line is `N passed, N failed[, N skipped]`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/pgbench.sh"
scale=${1:-10}

# The heap is smaller than the rows.
backup() { # COMMAND OPTION...
    local output
    output=$(CAPSTAN_JAVA_OPTS=-Xmx64m on 1 backup "$1" "$work/backups" "${@:2}") || fail "backup $* failed"
    said "$output"
}

check_bank() {
    check_balances "$url"
    [ "$(query "$url" 'select count(*) from pgbench_accounts')" -eq $((scale * 100000)) ] || fail "accounts are missing"
    said "$(query "$url" 'select count(*) from pgbench_history') transfers"
}

interrupt_restore() { # ID
    "$capstan" backup restore "$work/backups" "$1" --replicas 1 --rate $((scale * 2000)) --server "$servers" 2>"$work/progress" &
    local restore=$!
    background+=" $restore"
    disown
    until grep -qs 'restoring sql.capstan: [1-9]' "$work/progress"; do
        kill -0 $restore || fail "the restore ended: $(cat "$work/progress")"
        sleep 0.1
    done
    kill -9 $restore
    said "killed at: $(tail -n 1 "$work/progress")"
}

begin_cluster
url=$(sql_url 1)
pgbench -i -q -I dtpg -s "$scale" "$url"
on 1 table create carts --replication quorum --conflict lww >/dev/null
pgbench -n -c 4 -T 3600 --max-tries 1000 "$url" >"$work/pgbench" 2>&1 &
transfers=$!
background+=" $transfers"
until [ "$(query "$url" 'select count(*) from pgbench_history')" -ge 100 ]; do kill -0 $transfers && sleep 0.2 || fail "pgbench ended"; done
said "the bank is running"
backup create
full=$(ls "$work/backups")
kill_node 3
on 1 kv put ann milk --table carts
backup create --since latest
kill $transfers || fail "pgbench ended early: $(cat "$work/pgbench")"

for n in 1 2; do kill_node $n; done
rm -rf "$work"/n[123]
pid=() servers='' background=''
founders=1 begin_cluster
url=$(sql_url 1)
interrupt_restore "$full"
backup restore "$full" --replicas 1
check_bank
backup restore --replace
check_bank
[ "$(on 1 kv get ann --table carts)" = milk ] || fail "the quorum table lacks its row"
