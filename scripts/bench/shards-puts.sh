#!/usr/bin/env bash
# Puts to a table of many shards beside those to a table of one, in alternating rounds: three processes, fsync on, 256-byte
# values. The client contacts the leader of the table's first shard. Nothing splits, and the leaders are balanced beforehand.
#   scripts/bench/shards-puts.sh [OPTION...]
#     --shards N           of the second table (12)
#     --rounds N           each table is measured so often (9)
#     --warm S, --count S  seconds of load that do not count, and that do (4, 4)
#     --in-flight N        calls in flight (64)
#     --keys N             so many keys (100000)
set -eu
declare -A option=([shards]=12 [rounds]=9 [warm]=4 [count]=4 [in-flight]=64 [keys]=100000)
. "$(dirname "${BASH_SOURCE[0]}")/rounds.sh"
read_options "$@"

measure() { # TABLE
    local line
    line=$(on "$(leader_of "$1")" bench kv --op put --table "$1" --json --keys "${option[keys]}" \
        --in-flight "${option[in-flight]}" --warm "${option[warm]}s" --count "${option[count]}s") || return
    [ "$(errors "$line")" = 0 ] || said "$1 had errors: $(errors "$line")" >&2
    figure %.0f throughput "$line"
}

begin_measured
on 1 cluster set splitting=off balance.delay=3s >/dev/null
on 1 table create one --shards 1 >/dev/null
on 1 table create many --shards "${option[shards]}" --deadline 60 >/dev/null
await_balance
on 1 cluster set balancing=off >/dev/null
for table in one many; do measure "$table" >/dev/null; done # the nodes compile

machine
alternate one many
report puts/s
echo "'many' has ${option[shards]} shards, led by $(leaders many); ${option[in-flight]} in flight, ${option[keys]} keys."
stolen
