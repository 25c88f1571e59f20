#!/usr/bin/env bash
# DynamoDB's API on three processes, with 64 connections spread over them: PutItem and GetItem on 10,000 keys, and
# UpdateItem that adds to one counter. The cells take turns. Takes about three minutes.
#   scripts/bench/dynamodb.sh [ROUNDS [SECONDS]]    rounds (3); each cell counts this long (8), after as long a warm-up
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/live/dynamodb/nodes.sh"
. "$root/scripts/jdk25.sh"
require_jdk25

begin_measured
machine
"$JDK25/bin/java" -XX:+UseSerialGC "$root/scripts/bench/DynamoLoad.java" "${1:-3}" "${2:-8}" "${dynamodb_port[@]}"
stolen
