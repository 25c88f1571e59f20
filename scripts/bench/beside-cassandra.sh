#!/usr/bin/env bash
# A quorum table beside Cassandra, on this machine in one session: three processes each, writes and reads of
# 256-byte values that one, a majority or all of three replicas answer. Prints a table of medians.
#   scripts/bench/beside-cassandra.sh --runner DIR [OPTION...]
#     --runner DIR         how Cassandra is started and asked: DIR/cassandra3.sh and DIR/CqlLoad.java
#     --through HOW        cql: Capstan is asked by Cassandra's driver, with the same program; native: by its own client (cql)
#     --java17 FILE        a JVM 17 for Cassandra 5.0 (that of Debian's openjdk-17-jre-headless)
#     --commit-log HOW     of Cassandra: group syncs before it answers, as Capstan does; periodic, its
#                          default, may lose the last ten seconds (group)
#     --replies one,all    how many replicas answer, in this order (one,majority,all)
#     --rounds N           each cell is measured so often (3)
#     --in-flight N        calls in flight (64)
#     --count S            seconds that count, after eight that do not (5)
#
# Cassandra gets 40 seconds of writes and 40 of reads before the first round, because its JVMs need them to
# come to their speed. Both systems run all the time, and one is asked at a time, by turns. Cassandra is asked
# through DataStax's driver, which knows the replicas of each key and spreads its calls over them; Capstan
# likewise, or through three sessions of its own client. Cassandra and the driver come from Maven Central.
set -eu

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
runner='' through=cql java17=/usr/lib/jvm/java-17-openjdk-amd64/bin/java commit_log=group replies=one,majority,all rounds=3 in_flight=64 count=5
while [ $# -gt 0 ]; do
    case "$1 ${2:-}" in
        "--runner "?*) runner=$(cd "$2" && pwd) ;;
        "--through cql" | "--through native") through=$2 ;;
        "--java17 "?*) java17=$2 ;;
        "--commit-log group" | "--commit-log periodic") commit_log=$2 ;;
        "--replies "[amo]*) replies=$2 ;;
        "--rounds "[1-9]*) rounds=$2 ;;
        "--in-flight "[1-9]*) in_flight=$2 ;;
        "--count "[1-9]*) count=$2 ;;
        *)
            echo "'$1 ${2:-}' is no option; they are listed at the top of $0" >&2
            exit 64
            ;;
    esac
    shift 2
done
for needed in "$runner/cassandra3.sh" "$runner/CqlLoad.java" "$java17"; do
    [ -r "$needed" ] || { echo "there is no $needed; the options are listed at the top of $0" >&2 && exit 64; }
done
. "$here/cluster.sh"
. "$here/../jdk25.sh"
require_jdk25 || exit 1
keys=100000 rows=$work/rows

finish() {
    # shellcheck disable=SC2046
    [ ! -r "$work/cassandra/pids" ] || kill -9 $(cat "$work/cassandra/pids") 2>/dev/null || true
    end_nodes
    [ -n "${KEEP:-}" ] || rm -rf "$work"
}
trap finish EXIT

launch_node() { # N; its port for CQL is that of the place 100 + N
    native[100 + $1]=$(free_port)
    local options=(--cql "127.0.0.1:${native[100 + $1]}")
    launch_node_at "$1" "127.0.0.1:${native[$1]}" "$servers"
}

jars() { # FOLDER ARTIFACT:VERSION...: these, and all that they need
    local folder=$work/$1 each
    shift
    mkdir -p "$folder"
    {
        echo '<project><modelVersion>4.0.0</modelVersion><groupId>bench</groupId><artifactId>jars</artifactId>'
        echo '<version>1</version><dependencies>'
        for each in "$@"; do
            IFS=: read -r group artifact version <<<"$each"
            echo "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version></dependency>"
        done
        echo '</dependencies></project>'
    } >"$folder/pom.xml"
    timeout 600 mvn -q -B -f "$folder/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$folder"
}

begin_cassandra() {
    jars server org.apache.cassandra:cassandra-all:5.0.4
    jars driver org.apache.cassandra:java-driver-core:4.19.0 org.hdrhistogram:HdrHistogram:2.2.2 org.slf4j:slf4j-nop:1.7.36
    JAVA17=$java17 COMMITLOG=$commit_log bash "$runner/cassandra3.sh" "$work/cassandra" "$work/server"
    for _ in $(seq 60); do
        (: </dev/tcp/127.0.0.3/9042) 2>/dev/null && return 0
        sleep 1
    done
    echo "Cassandra does not listen; see $work/cassandra with KEEP=1" >&2
    return 1
}

row() { # OP REPLIES SYSTEM THROUGHPUT P50 P99 ERRORS
    printf '%s\t%s\t%s\t%s\t%s\t%s\t-\t-\t%s\n' "$@" >>"$rows"
    printf '%6d s  %-3s %-8s  %-9s %9.0f/s  p50 %7.2f ms  p99 %7.2f ms  errors %s\n' "$SECONDS" "$@"
}

capstan_cell() { # OP REPLIES
    local line
    line=$(timeout 180 "$capstan" bench kv --table bench --op "$1" --replies "$2" --server "$servers" --connections 3 --json \
        --in-flight "$in_flight" --warm 8s --count "${count}s" --keys "$keys")
    row "$1" "$2" capstan "$(figure %s throughput "$line")" "$(figure %s p50_millis "$line")" \
        "$(figure %s p99_millis "$line")" "$(errors "$line")"
}

cql_cell() { # OP REPLIES SYSTEM
    local line op=write level=QUORUM
    [ "$1" = put ] || op=read
    [ "$2" = majority ] || level=${2^^}
    line=$(load_cql "$3" "$op" "$level" "$count")
    row "$1" "$2" "$3" "$(told ops/s "$line")" "$(told p50 "$line")" "$(told p99 "$line")" "$(told errors "$line")"
}

load_cql() { # SYSTEM write|read LEVEL SECONDS
    local addresses=127.0.0.1:9042,127.0.0.2:9042,127.0.0.3:9042
    [ "$1" = cassandra ] || addresses=127.0.0.1:${native[101]},127.0.0.1:${native[102]},127.0.0.1:${native[103]}
    timeout 180 "$JDK25/bin/java" -Xmx1g -cp "$work/driver/*" "$runner/CqlLoad.java" \
        "$addresses" "$2" "$3" "$in_flight" "$4" 256 "$keys" 2>/dev/null | grep ops/s
}

told() { # NAME LINE
    sed -nE "s#.* $1=([0-9.]+).*#\1#p" <<<"$2"
}

CAPSTAN_JAVA_OPTS="-Xms1g -Xmx1g" begin_cluster
begin_cassandra
if [ "$through" = native ]; then
    "$capstan" table create bench --replication quorum --conflict lww --server "$servers" >&2
    warm_up 1 bench
fi
for op in write read; do
    [ "$through" = native ] || load_cql capstan "$op" QUORUM 32 >/dev/null
    load_cql cassandra "$op" QUORUM 32 >/dev/null
done
machine
for round in $(seq "$rounds"); do
    for op in put get; do
        for each in ${replies//,/ }; do
            if [ "$through" = native ]; then capstan_cell "$op" "$each"; else cql_cell "$op" "$each" capstan; fi
            cql_cell "$op" "$each" cassandra
        done
    done
done
echo
awk -f "$here/statistics.awk" -f "$here/medians.awk" -v ops=put,get -v calls="$(tr , '\n' <<<"$replies" | tac | paste -sd,)" "$rows" | cut -d'|' -f 1-8,11- |
    sed 's/in flight/replies/'
echo
echo "Medians of $rounds round(s); $in_flight calls in flight, 256-byte values, $keys keys, Capstan through $through; Cassandra's commit log: $commit_log."
stolen
