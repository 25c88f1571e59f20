#!/usr/bin/env bash
# Job queues lose no job that was acknowledged, while the leader of redis.0 is killed again and again.
#   scripts/live/redis-failover.sh [bullmq] [celery] [sidekiq]
# Each queue gets 10,000 jobs (JOBS) from producers on all three nodes, in four portions (KILLS). In the middle of each the leader is
# killed, and then started again. Producers and workers note what they do in files.
# Celery and Sidekiq take a job with BRPOP, and lose it with any server that dies with the reply. So their workers are on n1, which is
# never the leader here. BullMQ has workers on all nodes.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/redis/nodes.sh"
kills=${KILLS:-4}
portion=$((${JOBS:-10000} / kills))

[ $# -gt 0 ] || set -- bullmq celery sidekiq
use_valkey
for name; do
    case $name in
        bullmq | sidekiq) "use_$name" ;;
        celery) use_python ;;
        *) fail "there is no queue '$name'" ;;
    esac
done

# Each sets the command `producer`, which takes the first and the last number of its jobs, and starts the workers.
bullmq_workers() {
    producer=(node "$sources/bullmq-jobs.js" produce) spared=''
    for n in 1 2 3; do NODE=$n serve node "$sources/bullmq-jobs.js" work; done
}

celery_workers() {
    producer=("$python" "$sources/celery_jobs.py") spared=1
    for n in 1 2 3 4; do
        NODE=1 serve "$python" -m celery -A celery_jobs worker --pool solo --hostname "w$n" --without-mingle --without-gossip
    done
}

sidekiq_workers() {
    producer=("${sidekiq_ruby[@]}" "$sources/sidekiq_jobs.rb") spared=1
    for n in 1 2; do NODE=1 serve "${sidekiq_ruby[@]}" -S sidekiq -r "$sources/sidekiq_jobs.rb" -c 8; done
}

leads() { [ "$(metric "$1" capstan_replication_is_leader "$shard")" = 1 ]; }
has_elected() { [ "$(elections "$shard" "${@:2}")" -gt "$1" ]; } # ELECTIONS-BEFORE N...
lines() { wc -l <"$1"; }
lost() { sort -u runs | comm -13 - <(sort acknowledged); }

move_leader_from_spared() {
    [ -z "$spared" ] || ! leads "$spared" || { quietly on 1 shard move "$shard" --leader --to n2 && sleep 3; }
}

kill_leader_at_work() { # JOBS-BEFORE
    local n leader='' end=$((SECONDS + 180)) runs others before
    until [ "$(lines runs)" -ge $(($1 + portion / 5)) ]; do
        [ "$SECONDS" -lt "$end" ] || fail "only $(lines runs) jobs have run"
        sleep 0.05
    done
    until [ -n "$leader" ]; do
        [ "$SECONDS" -lt "$end" ] || fail "redis.0 has no leader"
        move_leader_from_spared
        for n in 1 2 3; do [ "$n" = "$spared" ] || ! leads "$n" || leader=$n; done
    done
    others=($((leader % 3 + 1)) $(((leader + 1) % 3 + 1)))
    before=$(elections "$shard" "${others[@]}")
    kill_node "$leader"
    runs=$(sort -u runs | wc -l)
    said "killed the leader n$leader, when $(lines acknowledged) jobs were acknowledged and $runs had run"
    [ "$runs" -lt $(($1 + portion * 9 / 10)) ] || fail "the kill came too late"
    within 60 "another node is elected" has_elected "$before" "${others[@]}" >/dev/null
    start_node "$leader"
}

work_off() { # QUEUE
    local round n first producers end
    mkdir "$work/$1" && cd "$work/$1" && touch runs acknowledged unacknowledged errors
    "$1_workers"
    for round in $(seq 0 $((kills - 1))); do
        await_readiness
        move_leader_from_spared
        first=$((round * portion)) producers=()
        for n in 1 2 3; do
            NODE=$n timeout 400 "${producer[@]}" $((first + portion * (n - 1) / 3)) $((first + portion * n / 3 - 1)) >>"$work/server.log" 2>&1 &
            producers+=($!) background+=" $!"
        done
        kill_leader_at_work "$first"
        for n in "${producers[@]}"; do wait "$n" || fail "a producer has failed"; done
    done
    end=$((SECONDS + 180))
    until [ -z "$(lost)" ] || [ "$SECONDS" -ge "$end" ]; do sleep 1; done
    said "acknowledged $(lines acknowledged), lost $(lost | wc -l), run more than once $(sort runs | uniq -d | wc -l);" \
        "not acknowledged $(lines unacknowledged), of which $(cut -d' ' -f1 unacknowledged | sort | comm -12 - <(sort -u runs) | wc -l) have run"
    cut -d' ' -f2- unacknowledged | sort | uniq -c | sed 's/^/   /; s/$/ (producers)/'
    [ -z "$(lost)" ] || fail "lost: $(lost | head | xargs)"
    [ "$(lines acknowledged)" -ge $((kills * portion * 9 / 10)) ] || fail "too few jobs were acknowledged"
    require_sound_nodes redis.0
}

# A part kills and starts nodes, so it has a cluster of its own.
survive() { # QUEUE
    rm -rf "$work"/n[123] "$work"/n[123].log
    begin_redis_nodes
    quietly on 1 balance pause
    within 60 "redis.0 is created" cli 1 set created yes
    shard=$(shard_of redis.0)
    work_off "$1"
}
bullmq() { survive bullmq; }
celery() { survive celery; }
sidekiq() { survive sidekiq; }

run_parts "$@"
