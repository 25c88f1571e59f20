#!/usr/bin/env bash
# Kafka's port at its limits, on nodes with heaps of 512 MiB.
#   scripts/live/kafka-guards.sh [PART...]
#     misbehaviour   bad frames, batches that expand enormously and consumers that never read, while another client is served
#     security       TLS, SASL, certificates, grants and a rate limit
#     partitions     a topic with a thousand partitions, a transaction over all of them, and a group
#     backlog        2 GB (BACKLOG_MB) are written and read, and expire without an election
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/kafka/nodes.sh"
from_maven org.apache.kafka:kafka-clients:4.4.0 org.slf4j:slf4j-nop:1.7.36
[ -z "${INSTALL_ONLY:-}" ] || skip "installed"
export CAPSTAN_JAVA_OPTS="${CAPSTAN_JAVA_OPTS:-} -Xms512m -Xmx512m"

begin() {
    end_nodes
    rm -rf "$work"/n[123]*
    pid=() native=() kafka_ports=() servers='' bootstrap=''
    begin_kafka_nodes "$@"
}

run() { # PROGRAM ARGUMENT...
    CAPSTAN_SERVER=$servers timeout 1800 "${java[@]}" -cp "$installed/*" "$sources/guards/$1.java" "$bootstrap" "${@:2}"
    ! grep -E 'OutOfMemory|"severity_text":"ERROR"' "$work"/n?.log || fail "a node has logged an error"
}

elections() { cat "$work"/n?.log | grep -c capstan.leader.elected; }

misbehaviour() {
    founders=1 begin --set gateway.write_timeout=10s
    run Misbehaviour
}

security() {
    export CAPSTAN_NEW_PASSWORD=secret-$RANDOM-$RANDOM
    use_certificates
    founders=1 begin
    run Security "$capstan"
    ! grep -qF "$CAPSTAN_NEW_PASSWORD" "$work"/n1.log "$work"/n1/audit.log || fail "a log has the password"
    curl -fs --cacert "$CAPSTAN_CERTS/ca.crt" --cert "$CAPSTAN_CERTS/client.root.crt" --key "$CAPSTAN_CERTS/client.root.key" \
        "https://127.0.0.1:$(admin_port "${native[1]}")/metrics" | grep 'gateway="kafka"' | grep -q produce || fail "no metric counts the calls"
    unset CAPSTAN_CERTS
}

partitions() {
    begin
    run Partitions
}

backlog() {
    local before
    begin
    run Backlog write "${BACKLOG_MB:-2000}"
    before=$(elections)
    run Backlog expire
    [ "$(elections)" = "$before" ] || fail "there was an election: $(grep -h capstan.leader.elected "$work"/n?.log | sort | tail -n 3)"
}

[ $# -gt 0 ] || set -- misbehaviour security partitions backlog
for name; do [[ $name =~ ^(misbehaviour|security|partitions|backlog)$ ]] || fail "there is no part '$name'"; done
for name; do
    "$name"
    said "$name passed"
done
