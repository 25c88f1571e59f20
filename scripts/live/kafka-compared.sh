#!/usr/bin/env bash
# 20,000 seeded calls get the same answers from three nodes as from Kafka. The generator and the intended
# differences are in the tests of frontends/kafka, package io.capstan.kafka.compare.
#   scripts/live/kafka-compared.sh [SEED]
# This records Kafka's answers among the module's test resources:
#   scripts/live/kafka-compared.sh --record
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/kafka/nodes.sh"
from_maven org.jspecify:jspecify:1.0.1
annotations=$installed
. "$sources/broker.sh"
seed=${1:-1} tests=$root/frontends/kafka/src/test package=io/capstan/kafka/compare
comparison() { "${java[@]}" -cp "$installed/*:$annotations/*" "$tests/java/$package/Comparison.java" "$@"; }

# It neither expires nor compacts, so that its answers do not depend on the time.
begin_broker num.partitions=1 offsets.topic.num.partitions=1 offsets.topic.replication.factor=1 group.initial.rebalance.delay.ms=0 \
    log.initial.task.delay.ms=86400000 log.cleaner.backoff.ms=86400000 producer.id.expiration.check.interval.ms=86400000
if [ "$seed" = --record ]; then
    comparison record "$tests/resources/$package/answers.txt.gz" 0 "${kafka_plain##*:}"
    exit
fi
comparison record answers.gz "$seed" "${kafka_plain##*:}"
kill_broker
CAPSTAN_KAFKA_REBALANCE_DELAY=0s begin_kafka_nodes
comparison compare answers.gz "$seed" "${kafka_ports[@]}" || fail "the comparison of seed $seed failed"
said "the calls of seed $seed had the same answers"
