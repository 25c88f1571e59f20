#!/usr/bin/env bash
# A file with every key twice is imported into each kind of table while one node after the other is killed and started
# again. Every key must end with its later value.
#   scripts/live/write-order.sh [KEYS]     6000 by default
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
keys=${1:-6000} tables=() imports=()

create() { # TABLE OPTION...
    "$capstan" table create "$@" --shards 3 --server "$servers" >/dev/null
    tables+=("$1")
}

seq "$keys" | awk '{ print "k" $1 "\tearlier"; print "k" $1 "\tlater" }' >"$work/rows"
begin_cluster
create raft
create lww --replication quorum --conflict lww
create linearizable --replication quorum --conflict lww --consistency linearizable
create conditional --replication quorum --conflict lww --consistency linearizable --conditional on
for table in "${tables[@]}"; do
    "$capstan" kv import "$work/rows" --table "$table" --rate 400 --deadline 60s --server "$servers" \
        >"$work/$table.import" 2>&1 &
    imports+=($!)
    background+=" $!"
done
for n in 1 2 3; do
    sleep 5
    kill_node $n
    start_node $n
    said "n$n was killed and runs again"
done
for import in "${imports[@]}"; do wait "$import" || fail "$(tail -n 3 "$work"/*.import)"; done
for table in "${tables[@]}"; do
    later=$("$capstan" kv scan --table "$table" --server "$servers" | grep -c 'later$' || true)
    said "$table: $later of $keys keys have the later value; $(grep '^acknowledged' "$work/$table.import")"
    [ "$later" -eq "$keys" ]
done
