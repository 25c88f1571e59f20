#!/usr/bin/env bash
# What a feed costs the writers, and how soon it delivers: 64 puts of 256 bytes in flight to a table on three processes,
# with and without a reader in turns. The reader runs on the same machine. Takes about two minutes.
# The rounds without a reader have a table of their own, because a shard keeps its recent changes for a while after a reader
# has left.
#   scripts/bench/feeds.sh [--rounds 5] [--seconds 6] [--shards 3]
set -eu
declare -A option=([rounds]=5 [seconds]=6 [shards]=3)
. "$(dirname "${BASH_SOURCE[0]}")/rounds.sh"
. "$root/scripts/live/clients/feed-client.sh"
read_options "$@"

# Not `alternate`: its subshells cannot reach the client.
measure() { # READER
    begin_round "$1" "${option[seconds]}" 0 "$1"
    end_round
    record "$1" "$rate"
    [ "$1" = none ] || delays+=" $p99"
}

begin_measured
for table in none follows; do
    "$capstan" table create $table --shards "${option[shards]}" --server "$servers" --deadline 60 >/dev/null
done
start_feed_client
for _ in 1 2 3 4; do
    for table in none follows; do begin_round $table 5 0 $table && end_round; done
done
machine
delays=''
for round in $(seq "${option[rounds]}"); do
    if ((round % 2)); then measure none && measure follows; else measure follows && measure none; fi
done
report puts/s
echo "From the start of a put to its delivery, p99 of each round in ms:$delays"
stolen
