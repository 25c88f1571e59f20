#!/usr/bin/env bash
# Puts to a memory table beside those to a durable one, on one cluster of three processes. Prints each round and the median ratio.
#   scripts/bench/memory-tables.sh [OPTION...]
#     --rounds N           rounds; every second one begins with the other table (6)
#     --in-flight N        calls in flight (64)
#     --count MS           the length of a measurement (2000)
#     --keys N             so many keys (100000)
#
# Values have 256 bytes, fsync is on, and both tables have the default number of shards. The rows fit, so nothing is evicted.
set -eu
declare -A option=([rounds]=6 [in-flight]=64 [count]=2000 [keys]=100000)
. "$(dirname "${BASH_SOURCE[0]}")/rounds.sh"
read_options "$@"

in_turns() { # OPTION...
    timeout 900 "$capstan" bench kv --table durable --beside memory --op put --json --server "$servers" \
        --keys "${option[keys]}" --in-flight "${option[in-flight]}" "$@"
}

throughputs() { # TABLE
    local line
    grep "^{\"table\":\"$1\"" "$work/turns" | tail -n "${option[rounds]}" | while read -r line; do
        [ "$(errors "$line")" = 0 ] || fail "$line" >&2
        echo "$(figure %.0f throughput "$line")"
    done
}

begin_measured
on 1 cluster set splitting=off balancing=off >/dev/null
on 1 table create durable >/dev/null
on 1 table create memory --durability memory --max-bytes 128MiB >/dev/null
machine
# The first rounds only warm up.
in_turns --rounds "$((option[rounds] + 8))" --warm 200ms --count "${option[count]}ms" >"$work/turns"
echo 'durable/s memory/s ratio'
paste <(throughputs durable) <(throughputs memory) | awk '{ printf "%d %d %.2f\n", $1, $2, $2 / $1 }' | tee "$work/ratios"
sort -k3 -g "$work/ratios" | awk '{ all[NR] = $3 } END { print "median", (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'
stolen
