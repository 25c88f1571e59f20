#!/usr/bin/env bash
# 20,000 seeded calls get the same answers and events from three nodes as from ZooKeeper. The generator and the intended
# differences are in the tests of frontends/zookeeper, package io.capstan.zookeeper.compare.
#   scripts/live/zookeeper-compared.sh [SEED]
# This records the answers of RecordedAnswersTest anew:
#   scripts/live/zookeeper-compared.sh --record
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/zookeeper/nodes.sh"
seed=${1:-1} tests=$root/frontends/zookeeper/src/test package=io/capstan/zookeeper/compare
comparison() { "${java[@]}" "$tests/java/$package/Comparison.java" "$@"; }

begin_reference
if [ "$seed" = --record ]; then
    comparison record "$tests/resources/$package/answers.txt.gz" 0 "$reference_port"
    exit
fi
comparison record answers.gz "$seed" "$reference_port"
begin_zookeeper_nodes
comparison compare answers.gz "$seed" "${zookeeper_ports[@]}" || fail "the comparison of seed $seed failed"
said "the calls of seed $seed had the same answers and events"
