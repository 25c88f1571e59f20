#!/usr/bin/env bash
# What a put is made of, each part alone, under JMH: a Raft group's steps, the codec, the log's append with
# and without sync, recovery. Builds what it needs. Files are written below testing/bench/target.
#   scripts/bench/jmh.sh [OPTION OF JMH...] [REGEX]    all of them (about four minutes), or those that match
#   scripts/bench/jmh.sh -h                            what JMH takes
set -eu

root=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/scripts/jdk25.sh"
. "$root/scripts/build.sh"
require_jdk25 && require_maven || exit 1

classpath=$(test_classpath testing/bench)

flags='--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Xmx1g'
cd "$root/testing/bench"
# shellcheck disable=SC2086
exec "$JDK25/bin/java" $flags -cp "$classpath" \
    org.openjdk.jmh.Main -jvm "$JDK25/bin/java" -jvmArgs "$flags" "$@"
