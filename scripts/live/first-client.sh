#!/usr/bin/env bash
# A program written for the first release compiles and runs with today's client, without JVM options and without a
# warning: on Java 25, and on Java 21 if JAVA21_HOME names one.
# The last line is `N passed, N failed`.
set -eu
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
. "$root/scripts/jdk25.sh"
. "$root/scripts/build.sh"
require_jdk25

begin_cluster
on 1 table create demo >/dev/null
on 1 table create baskets --replication quorum --conflict siblings >/dev/null
classpath=$(printf '%s:' "$(current_build)"/lib/{capstan-core,capstan-client,netty,jspecify}-*.jar)$work/classes
"$JDK25/bin/javac" --release 21 -cp "$classpath" -d "$work/classes" "$root/scripts/live/clients/FirstClient.java"
for home in "$JDK25" ${JAVA21_HOME:+"$JAVA21_HOME"}; do
    # shellcheck disable=SC2086
    output=$("$home/bin/java" -cp "$classpath" FirstClient ${servers//,/ } 2>&1) || true
    [ "$output" = "all kept" ] || fail "$home: $output"
    said "$home: $output"
done
