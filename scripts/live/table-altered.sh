#!/usr/bin/env bash
# A Raft table and a quorum table go from one replica to three and then to two while rows are imported. One node is killed
# during a change. No write may fail or be lost.
#   scripts/live/table-altered.sh
# The last line is `N passed, N failed`.
set -u
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

voters() {
    on 1 shard list "$1" --json | grep -o '"role":"\(voter\|leader\)"' | wc -l
}

alter_under_load() { # TABLE OPTION...
    local table=$1 load
    rm -f "$work/altered"
    (
        until [ -e "$work/altered" ]; do
            sed "s/^/$SECONDS-/" "$work/rows" | tee -a "$work/$table.rows" >"$work/part"
            on 1 kv import "$work/part" --table "$table" --deadline 60 >/dev/null || exit 1
        done
    ) &
    load=$!
    background+=" $load"
    on 1 table alter "$@" || fail "$table was not altered"
    touch "$work/altered"
    wait "$load" || fail "a write to $table failed"
    cut -f 1 "$work/$table.rows" >"$work/acked"
    compare "$table" "$work/$table.rows" "$work/acked" || fail "$table lost rows"
}

begin_cluster
make_rows 10000 "$work/rows"
on 1 table create orders --replicas 1 --shards 2 >/dev/null || fail "no table"
on 1 table create carts --replicas 1 --shards 2 --replication quorum --conflict lww >/dev/null || fail "no table"
on 1 table alter orders --replicas 3 --dry-run | grep '^new orders: raft N=3' || fail "the dry run shows no card"
[ "$(voters orders)" = 2 ] || fail "the dry run has changed the table"
on 1 table alter orders --shards 4 --dry-run | grep 'shards 2 -> 4' || fail "the dry run shows no copy"

for table in orders carts; do
    alter_under_load $table --replicas 3
    [ "$(voters $table)" = 6 ] || fail "$table lacks replicas"
done
alter_under_load orders --replicas 2 --version-age 1h

on 1 table alter carts --replicas 2 --read-quorum one >"$work/alter" 2>&1 &
alter=$!
background+=" $alter"
until [ -s "$work/alter" ]; do sleep 0.02; done
kill_node 3
on 1 table show carts
start_node 3 || fail "n3 does not start"
wait "$alter" || fail "the change did not survive the crash: $(cat "$work/alter")"
cat "$work/alter"
[ "$(voters carts)" = 4 ] || fail "carts has kept its replicas"
alter_under_load carts --read-quorum all --write-quorum one

on 1 sql -c 'create table t as select generate_series(1, 5000) n' || fail "no SQL table"
on 1 sql -c 'alter table t set (replicas = 2)' || fail "the SQL table was not altered"
on 2 sql -c 'select count(*) from t' | grep -q 5000 || fail "the SQL table lost rows"
