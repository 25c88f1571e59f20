#!/usr/bin/env bash
# Clients that misbehave on Redis's port get an error or are disconnected, while another client is served. Then, on a secure
# cluster: TLS, logins, certificates, grants, rate limits and metrics.
#   scripts/live/redis-guards.sh [misbehaviour] [security]
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/redis/nodes.sh"
use_valkey
use_python

begin() {
    rm -rf "$work"/n[123] "$work"/n[123].log
    begin_redis_nodes "$@"
    quietly on 1 balance pause
}

step() { timeout 300 "$python" "$sources/misbehaviour.py" "$1" || fail "$1 has failed"; }

misbehaviour() {
    local shard before
    begin --set gateway.write_timeout=10s
    within 60 "redis.0 is created" cli 1 eval "for i = 1, 100000 do end return redis.call('set', KEYS[1], 1)" 1 created
    quietly on 1 cluster set redis.max_steps=150000 redis.max_memory=64MiB
    step bad_frames
    shard=$(shard_of redis.0) before=$(elections "$shard" 1 2 3)
    step endless_scripts
    step deaf_subscriber
    step deaf_pipeline
    require_sound_nodes redis.0
    [ "$before" -gt 0 ] && [ "$(elections "$shard" 1 2 3)" = "$before" ] ||
        fail "the elections of redis.0 went from $before to $(elections "$shard" 1 2 3)"
    said "no election, and the replicas are equal"
}

security() {
    export CAPSTAN_NEW_PASSWORD=secret-$RANDOM-$RANDOM
    use_certificates
    begin
    CAPSTAN_COMMAND=$capstan timeout 600 "$python" "$sources/secure.py" "$work"
    ! grep -qF "$CAPSTAN_NEW_PASSWORD" "$work"/n?.log "$work"/n?/audit.log || fail "a log has the password"
    require_sound_nodes redis.0
}

[ $# -gt 0 ] || set -- misbehaviour security
for name; do [[ $name =~ ^(misbehaviour|security)$ ]] || fail "there is no part '$name'"; done
run_parts "$@"
