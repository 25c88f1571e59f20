#!/usr/bin/env bash
# One of three nodes is lost, and one that has just joined takes its place while rows are written: in a table whose
# replicas agree by a log, and in one whose replicas have no leader. Then another node dies, so that the new one
# counts, and every acknowledged row is there.
#   scripts/live/node-replaced.sh [ROWS]     20000 by default
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
rows=${1:-20000}

make_rows "$rows" "$work/rows"
begin_cluster
"$capstan" table create words --server "$servers" >/dev/null
"$capstan" table create carts --replication quorum --conflict lww --server "$servers" >/dev/null
head -n $((rows / 2)) "$work/rows" >"$work/early"
for table in words carts; do
    "$capstan" kv import "$work/early" --table $table --acked "$work/$table" --server "$servers" | tail -n 1
done
kill_node 3
add_node 4
said "n3 is lost, n4 has joined"
"$capstan" node replace n3 --with n4 --server "$servers" >"$work/replace" 2>&1 &
replace=$!
tail -n +$((rows / 2 + 1)) "$work/rows" >"$work/late"
for table in words carts; do
    "$capstan" kv import "$work/late" --table $table --acked "$work/more" --server "$servers" | tail -n 1
    cat "$work/more" >>"$work/$table"
done
wait $replace || { cat "$work/replace"; exit 1; }
said "$(tail -n 1 "$work/replace")"
kill_node 1
for table in words carts; do compare $table "$work/rows" "$work/$table"; done
start_node 1
healed=$SECONDS
for table in words carts; do
    until "$capstan" shard verify $table --server "$servers" >"$work/verify" 2>&1; do
        [ $((SECONDS - healed)) -lt 60 ] || { cat "$work/verify"; exit 1; }
        sleep 0.5
    done
    said "$table: $(tail -n 1 "$work/verify")"
done
