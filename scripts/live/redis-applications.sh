#!/usr/bin/env bash
# Programs that were written for Redis run unmodified on three nodes, each in a database of its own, with clients on all nodes.
#   scripts/live/redis-applications.sh [bullmq] [celery] [sidekiq] [spring] [django] [rq]
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/redis/nodes.sh"

[ $# -gt 0 ] || set -- bullmq celery sidekiq spring django rq
for name; do
    case $name in
        bullmq | sidekiq | spring) "use_$name" ;;
        celery | django | rq) use_python ;;
        *) fail "there is no application '$name'" ;;
    esac
done

bullmq() { timeout 300 node "$sources/bullmq-orders.js"; }

celery() {
    local n
    for n in 2 3; do
        NODE=$n serve "$python" -m celery -A celery_sums worker --pool threads --concurrency 2 --hostname "n$n" --task-events
    done
    NODE=1 timeout 300 "$python" -c 'import celery_sums; celery_sums.check()'
}

sidekiq() {
    local n
    for n in 2 3; do
        NODE=$n serve "${sidekiq_ruby[@]}" -S sidekiq -r "$sources/sidekiq_mail.rb" -c 3 -q urgent -q default
    done
    NODE=1 timeout 300 "${sidekiq_ruby[@]}" -r "$sources/sidekiq_mail.rb" -e check
}

spring() { timeout 300 "$JDK25/bin/java" -XX:TieredStopAtLevel=1 -cp "$spring/*" "$sources/SpringSessions.java"; }

django() {
    quietly on 1 table create redis.1 --partitioning prefix --durability memory --max-bytes 16MiB
    timeout 300 "$python" "$sources/django_cache.py"
}

rq() { timeout 300 "$python" -c 'import rq_reports; rq_reports.check()'; }

replicas() {
    # shellcheck disable=SC2046
    require_sound_nodes $(on 1 table list | grep -oE 'redis\.[0-9]+' | grep -vx redis.1 | sort -u)
}

begin_redis_nodes
run_parts "$@" replicas
