#!/usr/bin/env bash
# Kafka's clients run unmodified on three nodes, while the leaders of their topics and of the coordinators are killed.
# No acknowledged record is lost, repeated or reordered, and no aborted one is read.
#   scripts/live/kafka-clients.sh [java] [librdkafka] [kafkajs] [streams] [connect]
# The last line is `N passed, N failed[, N skipped]`.
#
# Each part's programs write rising numbers until the file `enough` exists, read them in a group, and print the events that
# kafka/events.awk describes.
. "$(dirname "${BASH_SOURCE[0]}")/kafka/nodes.sh"

[ $# -gt 0 ] || set -- java librdkafka kafkajs streams connect
for name; do
    case $name in
        java | streams | connect)
            from_maven org.apache.kafka:{kafka-streams,connect-runtime,connect-file}:4.4.0 org.slf4j:slf4j-{api,simple}:2.0.20
            jvm=("${java[@]}" -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$installed/*")
            ;;
        librdkafka) from_conda python-confluent-kafka=2.14 && python=$installed/bin/python ;;
        kafkajs) from_npm kafkajs@2.2.4 ;;
        *) fail "there is no client '$name'" ;;
    esac
done

report() { # COMMAND...
    "$@" >>events 2>>server.log &
    background+=" $!" reporter=$!
    disown
}

# A part runs in a shell of its own, which must leave the nodes that it has restarted running.
restart_leader() { # TABLE
    local background=''
    kill_leader "$1"
}

reads() { grep -c "^read $1 " events || true; }

await_reads() { # TOPIC...
    local topic end=$((SECONDS + 240)) before
    for topic; do
        before=$(reads "$topic")
        until (($(reads "$topic") > before + 100)); do
            kill -0 "$reporter" 2>/dev/null || fail "the client has ended"
            ((SECONDS < end)) || fail "nothing more is read from $topic"
            sleep 1
        done
    done
    said "records are read"
}

survive_kills() { # TOPIC...
    local table
    await_reads "$@"
    for table in "kafka:$1" kafka-own:coordinators "kafka:${*: -1}"; do
        restart_leader "$table"
        await_reads "$@"
    done
    touch enough
    within 180 "all acknowledged records are read" awk -v goal=complete -f "$sources/events.awk" events
    awk -f "$sources/events.awk" events
}

begin_part() {
    rm -f enough
    : >events
    for n in 1 2 3; do await_node "$n"; done
}

java() {
    begin_part
    report "${jvm[@]}" "$sources/Numbers.java" "$bootstrap" clients
    survive_kills java-plain java-transactions
}

librdkafka() {
    begin_part
    report "$python" -u "$sources/librdkafka_numbers.py" "$bootstrap"
    survive_kills librdkafka-plain librdkafka-transactions
}

kafkajs() {
    begin_part
    report node "$sources/kafkajs-numbers.js" "$bootstrap"
    survive_kills kafkajs-plain kafkajs-transactions
}

streams() {
    begin_part
    report "${jvm[@]}" "$sources/Numbers.java" "$bootstrap" streams
    survive_kills streams-output
}

write_lines() {
    local n=0
    until [ -e enough ]; do
        echo $((++n)) >>source.txt
        echo "acknowledged connect-lines $n"
        sleep 0.03
    done
    echo done
}

add_connector() { # NAME CLASS SETTINGS
    within 180 "the worker has the connector $1" curl -fsS -m 60 -X PUT -H 'Content-Type: application/json' "$worker/connectors/$1/config" \
        -d "{\"connector.class\": \"org.apache.kafka.connect.file.$2\", \"file\": \"$work/$1.txt\", $3}"
}

sink_has_all_lines() { sort -nu sink.txt | cmp - source.txt; }

# A source connector copies a file to a topic exactly once, and a sink connector copies that to a file at least once.
connect() {
    begin_part
    worker=http://127.0.0.1:$(free_port)
    printf '%s\n' "bootstrap.servers=$bootstrap" "listeners=$worker" group.id=connect plugin.discovery=service_load \
        {key,value}.converter=org.apache.kafka.connect.storage.StringConverter exactly.once.source.support=enabled \
        consumer.isolation.level=read_committed offset.flush.interval.ms=1000 \
        config.storage.topic=connect-configs offset.storage.topic=connect-offsets status.storage.topic=connect-status >worker.properties
    serve "${jvm[@]}" org.apache.kafka.connect.cli.ConnectDistributed worker.properties
    report write_lines
    add_connector source FileStreamSourceConnector '"topic": "connect-lines", "exactly.once.support": "required"'
    add_connector sink FileStreamSinkConnector '"topics": "connect-lines"'
    report "${jvm[@]}" "$sources/Numbers.java" "$bootstrap" read connect-lines
    survive_kills connect-lines
    within 120 "the sink's file has all lines" sink_has_all_lines
}

logs() {
    ! grep -m 3 -A 5 'internal error' n?.log || fail "a node has logged a defect"
}

# Parts have restarted nodes, so only the nodes' output has their ids.
end_nodes() {
    # shellcheck disable=SC2046,SC2086
    kill -9 $(sed -n 's/^ready .*pid=\([0-9]*\).*/\1/p' "$work"/n?.out) $background 2>/dev/null || true
}

[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
begin_kafka_nodes
run_parts "$@" logs
