#!/usr/bin/env bash
# BullMQ and Sidekiq each clean up 100,000 old jobs on three nodes, and no database has an election.
#   scripts/live/redis-backlogs.sh [bullmq] [sidekiq]
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/redis/nodes.sh"

[ $# -gt 0 ] || set -- bullmq sidekiq
for name; do "use_$name"; done
export JOBS=100000

without_election() {
    local shard before
    timeout 900 "$@" fill
    shard=$(shard_of redis.0)
    sleep 3
    before=$(elections "$shard" 1 2 3)
    timeout 900 "$@" clean
    sleep 3
    [ "$before" -gt 0 ] && [ "$(elections "$shard" 1 2 3)" = "$before" ] || fail "redis.0 had an election"
}

bullmq() { without_election node "$sources/bullmq-backlog.js"; }
sidekiq() { without_election "${sidekiq_ruby[@]}" "$sources/sidekiq_backlog.rb"; }
replicas() { require_sound_nodes redis.0; }

begin_redis_nodes
# The balancer would move leaders.
quietly on 1 cluster set balancing=off
run_parts "$@" replicas
