#!/usr/bin/env bash
# What clients notice of a node's death: puts and gets on three processes, second by second, while one of them is
# killed and later starts again. The one that dies leads the Raft table; the client does not ask it. Prints a table.
#   scripts/bench/death.sh [OPTION...]
#     --in-flight N        calls in flight (64)
#     --before S           seconds until the node is killed (10)
#     --away S             seconds for which it is away (15)
#     --after S            seconds that are watched after its start (15)
#     --keys N             so many keys (10000)
#
# Values have 256 bytes, fsync is on. Four runs, one after the other, of a minute each with the defaults.
set -eu
export CAPSTAN_DIRECT=off # the requests must take their way through the node that is asked

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
in_flight=64 before=10 away=15 after=15 keys=10000
while [ $# -gt 0 ]; do
    case "$1 ${2:-}" in
        "--in-flight "[1-9]*) in_flight=$2 ;;
        "--before "[1-9]*) before=$2 ;;
        "--away "[1-9]*) away=$2 ;;
        "--after "[1-9]*) after=$2 ;;
        "--keys "[1-9]*) keys=$2 ;;
        *)
            echo "'$1 ${2:-}' is no option; they are listed at the top of $0" >&2
            exit 64
            ;;
    esac
    shift 2
done
. "$here/cluster.sh"

# Measures one table with one operation; leaves a line a second in $work/TABLE-OP.
run() { # TABLE OP
    local victim asked load
    victim=$(leader_of raft)
    asked=$((victim % 3 + 1))
    : >"$work/begun"
    timeout 300 "$capstan" bench kv --table "$1" --op "$2" --server "127.0.0.1:${native[$asked]}" --json --by-second \
        --in-flight "$in_flight" --warm 5s --count $((before + away + after))s --keys "$keys" \
        >"$work/cell" 2>"$work/begun" &
    load=$!
    until grep -q counting "$work/begun"; do
        kill -0 "$load" 2>/dev/null || { cat "$work/begun" >&2 && return 1; }
        sleep 0.05
    done
    sleep "$before"
    kill_node "$victim"
    sleep "$away"
    launch_node "$victim"
    wait "$load" || true
    await_node "$victim"
    await_readiness
    sed -E 's/.*"seconds":\[(.*)\].*/\1/; s/\},\{/}\n{/g' "$work/cell" |
        sed -E 's/.*"operations":([0-9]+),"p99_millis":([0-9.]+),"errors":([0-9]+).*/\1 \2 \3/' >"$work/$1-$2"
}

begin_measured
"$capstan" table create raft --shards 1 --server "$servers" >&2
"$capstan" table create quorum --replication quorum --conflict lww --shards 1 --server "$servers" >&2
warm_up 1 raft quorum
machine
for table in raft quorum; do for op in put get; do run "$table" "$op"; done; done
echo '| second | | raft put/s | p99 ms | raft get/s | p99 ms | quorum put/s | p99 ms | quorum get/s | p99 ms | errors |'
echo '| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |'
paste -d' ' "$work"/{raft-put,raft-get,quorum-put,quorum-get} | awk -v killed="$before" -v back=$((before + away)) '{
    what = NR == killed + 1 ? "killed" : NR == back + 1 ? "started again" : ""
    printf "| %d | %s | %d | %.1f | %d | %.1f | %d | %.1f | %d | %.1f | %s |\n",
        NR, what, $1, $2, $4, $5, $7, $8, $10, $11, $3 + $6 + $9 + $12 ? $3 " " $6 " " $9 " " $12 : 0
}'
echo
echo "Gets of the Raft table are linearizable, those of the quorum table ask a majority; $in_flight calls in flight, 256-byte values, $keys keys."
stolen
