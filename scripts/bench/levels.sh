#!/usr/bin/env bash
# The price of consistency: what each level costs on one cluster of three processes, with no way between the
# nodes and with some. Two tables stand side by side, one whose copies agree by Raft and one of quorums whose
# requests choose how many replicas answer. Prints a table.
#   scripts/bench/levels.sh [OPTION...]
#     --delays 0,20        milliseconds that every message between nodes takes longer, one way
#     --in-flight N        calls in flight (64)
#     --warm S, --count S  seconds of load that do not count, and that do (2, 5)
#     --keys N             so many keys (10000)
#
# The client asks one node, which does not lead the Raft table: what it can answer alone it answers at once,
# all else costs it the way to others. Values have 256 bytes, fsync is on. Twenty cells for each delay, a
# quarter of a minute each: some ten minutes with both.
set -eu
export CAPSTAN_DIRECT=off # the requests must take their way through the node that is asked

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
delays=0,20 in_flight=64 warm=2 count=5 keys=10000
while [ $# -gt 0 ]; do
    case "$1 ${2:-}" in
        "--delays "[0-9]*) delays=$2 ;;
        "--in-flight "[0-9]*) in_flight=$2 ;;
        "--warm "[0-9]*) warm=$2 ;;
        "--count "[1-9]*) count=$2 ;;
        "--keys "[1-9]*) keys=$2 ;;
        *)
            echo "'$1 ${2:-}' is no option; they are listed at the top of $0" >&2
            exit 64
            ;;
    esac
    shift 2
done
. "$here/cluster.sh"

cell() { # TABLE OP WORDS OPTION...
    local table=$1 op=$2 words=$3 line
    shift 3
    line=$(timeout 180 "$capstan" bench kv --table "$table" --op "$op" --server "127.0.0.1:${native[$asked]}" --json \
        --in-flight "$in_flight" --warm "${warm}s" --count "${count}s" --keys "$keys" "$@") || true
    printf '| %s | %s | %s | %s | %s | %s | %s | %s |\n' "$delay" "$table" "$op" "$words" \
        "$(figure %.0f throughput "$line")" "$(figure %.2f p50_millis "$line")" "$(figure %.2f p99_millis "$line")" \
        "$(errors "$line")"
}

begin_measured
"$capstan" table create raft --shards 1 --server "$servers" >&2
"$capstan" table create quorum --replication quorum --conflict lww --shards 1 --server "$servers" >&2
asked=$(($(leader_of raft) % 3 + 1))
warm_up "$asked" raft quorum
machine
echo '| ms between nodes | table | operation | level or replies | ops/s | p50 ms | p99 ms | errors |'
echo '| --- | --- | --- | --- | --- | --- | --- | --- |'
for delay in ${delays//,/ }; do
    echo "* ${delay}ms" >"$links"
    sleep 1
    cell raft put 'majority (by Raft)'
    for replies in one majority all; do cell quorum put "$replies" --replies "$replies"; done
    for level in linearizable 'bounded(1s)' causal read_your_writes monotonic_reads eventual; do
        cell raft get "$level" --consistency "$level"
    done
    for replies in one majority all; do cell quorum get "eventual, $replies" --replies "$replies"; done
    for level in 'bounded(1s)' causal read_your_writes monotonic_reads; do
        cell quorum get "$level, one" --consistency "$level" --replies one
    done
done
echo
echo "One round; $in_flight calls in flight, 256-byte values, $keys keys, $warm s of warming, $count s counted."
stolen
