#!/usr/bin/env bash
# A feed delivers every acknowledged put once and in order: while its leader is killed and its shard splits,
# beside readers that never read, and from a table of many shards.
#   scripts/live/feeds.sh [SHARDS]     1000 by default; 0 leaves that table out
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/clients/feed-client.sh"
shards=${1:-1000} most_millis=1000

run() {
    "$capstan" "$@" --server "$servers" --deadline 60 >/dev/null
}

begin_cluster
run table create events --shards 1
start_feed_client

begin_round events 0 100 resumes
run shard split "$("$capstan" shard list events --server "$servers" --json | grep -o '"s[0-9]*"' | head -n 1 | tr -d '"')"
said "the shard is split"
leader=$(leader_of events)
kill_node "$leader"
said "the leader n$leader is killed"
sleep 8
echo >&"${client[1]}"
end_round
said "$rate puts a second all arrived at a reader that resumed from its cursor every second"
start_node "$leader"
await_readiness

begin_round events 8 50 follows
end_round
said "alone: $rate puts a second, delivered within $p99 ms at p99"
alone=$rate

# A stopped process does not even read its socket.
mkfifo "$work/stopped.in" "$work/stopped.out"
feed_client <>"$work/stopped.in" >"$work/stopped.out" &
stopped=$!
background+=" $stopped"
disown
echo events >"$work/stopped.in"
read -rt 60 _ <"$work/stopped.out" || fail "the second client's feed did not open"
kill -STOP "$stopped"
begin_round events 8 50 beside-stalled
end_round
kill -9 "$stopped"
said "beside 17 readers that never read: $rate puts a second, delivered within $p99 ms at p99; one of them then got all"
((rate * 2 > alone && p99 < most_millis)) || fail "they affect the others"

((shards > 0)) || exit 0
run table create many --shards "$shards"
await_readiness
said "a table of $shards shards"
begin_round many 10 200 follows
said "its feed is open"
end_round
said "$rate puts a second all arrived, within $p99 ms at p99"
