#!/usr/bin/env bash
# How long replicas need to be equal again after a cut under load: one node of three is cut off from the others
# while clients write on both sides; then the partition ends, the clients end, and all replicas are compared until
# they hold the same rows. Prints a table.
#   scripts/bench/cut.sh [OPTION...]
#     --cut S              seconds for which the node is cut off (60)
#     --in-flight N        calls in flight on each side (16)
#     --keys N             so many keys, the same on both sides (10000)
#
# The table takes writes wherever one replica is (R=W=1). Values have 256 bytes, fsync is on. It takes half a
# minute longer than the cut.
set -eu

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cut=60 in_flight=16 keys=10000
while [ $# -gt 0 ]; do
    case "$1 ${2:-}" in
        "--cut "[1-9]*) cut=$2 ;;
        "--in-flight "[1-9]*) in_flight=$2 ;;
        "--keys "[1-9]*) keys=$2 ;;
        *)
            echo "'$1 ${2:-}' is no option; they are listed at the top of $0" >&2
            exit 64
            ;;
    esac
    shift 2
done
. "$here/cluster.sh"

side() { # NODE: load on its side
    timeout $((cut + 120)) "$capstan" bench kv --table carts --op put --server "127.0.0.1:${native[$1]}" --json --by-second \
        --in-flight "$in_flight" --warm 2s --count "${cut}s" --keys "$keys" --seed "$1" >"$work/side$1" 2>"$work/begun$1"
}

begin_measured
"$capstan" table create carts --replication quorum --read-quorum one --write-quorum one --conflict lww \
    --shards 1 --server "$servers" >&2
side 1 &
one=$!
side 3 &
other=$!
for node in 1 3; do
    until grep -q counting "$work/begun$node" 2>/dev/null; do
        kill -0 "$one" && kill -0 "$other" || { cat "$work"/begun* >&2 && exit 1; }
        sleep 0.05
    done
done
echo "127.0.0.1:${native[3]} cut" >"$links"
wait "$one"
wait "$other"
# It begins to ask a little before the partition ends, since a process takes time to start.
timeout 300 "$capstan" shard verify carts --wait 240s --server "127.0.0.1:${native[1]}" >"$work/verdict" &
asking=$!
sleep 3
: >"$links"
mended=$(date +%s%N)
wait "$asking" || { cat "$work/verdict" >&2 && exit 1; }
took=$(awk -v nanos=$(($(date +%s%N) - mended)) 'BEGIN { printf "%.1f", nanos / 1e9 }')
machine
echo '| cut for | written with two nodes | with the node alone | errors | equal again after |'
echo '| --- | --- | --- | --- | --- |'
printf '| %s s | %s | %s | %s, %s | %s s |\n' "$cut" "$(figure %.0f operations "$(cat "$work/side1")")" \
    "$(figure %.0f operations "$(cat "$work/side3")")" "$(errors "$(cat "$work/side1")")" "$(errors "$(cat "$work/side3")")" "$took"
echo
cat "$work/verdict"
echo
stolen
