#!/usr/bin/env bash
# A seeded stream of commands gets the same replies and keyspace events from three nodes as from Valkey, except for
# those in Differences.java. The generator is in the tests of frontends/redis, package io.capstan.redis.compare.
#   scripts/live/redis-compared.sh [SEED [COMMANDS]]
# VALKEY_ADDRESS and REDIS_ADDRESS (127.0.0.1:PORT) name running servers instead. Their database 0 is emptied.
# This records the answers of RecordedAnswersTest anew:
#   scripts/live/redis-compared.sh --record
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/applications/application.sh"
. "$root/scripts/jdk25.sh"
. "$root/scripts/build.sh"
seed=${1:-2} count=${2:-20000} tests=$root/frontends/redis/src/test
require_jdk25
"$capstan" --version >/dev/null # builds where that is due

comparison() {
    "$JDK25/bin/java" -cp "$(<"$(current_build)/classpath"):$tests/resources" \
        "$tests/java/io/capstan/redis/compare/Comparison.java" "$@"
}

if [ -z "${VALKEY_ADDRESS:-}" ]; then
    from_conda valkey-server=9.1
    port=$(free_port)
    VALKEY_ADDRESS=127.0.0.1:$port
    # It notices a timeout only so many times a second. In another locale, SORT would not compare bytes.
    serve "$installed/bin/valkey-server" --bind 127.0.0.1 --port "$port" --dir "$work" --save '' --hz 500 --locale-collate C
    touch "$work/errors"
    within 30 "Valkey listens" listens "$port"
fi

if [ "$seed" = --record ]; then
    comparison record "$VALKEY_ADDRESS" "$tests/resources/io/capstan/redis/compare/answers.txt.gz"
    exit
fi

if [ -z "${REDIS_ADDRESS:-}" ]; then
    with_gateways=redis begin_cluster
    REDIS_ADDRESS=127.0.0.1:${native[1011]}
fi
comparison compare "$VALKEY_ADDRESS" "$REDIS_ADDRESS" "$seed" "$count" || fail "the comparison of seed $seed failed"
said "$count commands of seed $seed had the same outcomes"
