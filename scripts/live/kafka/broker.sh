# Sourced after cluster.sh: one Kafka broker on loopback, from its jars in Maven Central. Gives
#   begin_broker [SETTING...]    sets kafka_plain, kafka_secure (TLS with client certificates, and SASL) and kafka_misnamed,
#                                which advertises the name localhost; the certificates are in $work/kafka/certs
#   kill_broker | start_broker
#   topics COMMAND...            runs Topics.java
. "$root/scripts/live/applications/install.sh"
from_maven org.apache.kafka:kafka_2.13:4.4.0
kafka=$work/kafka kafka_password='with"quote'

kafka_java() {
    exec "$JDK25/bin/java" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$installed/*:$kafka" "$@" 2>>"$kafka/log"
}

topics() {
    (kafka_java Topics "$kafka_plain" "$@") || fail "$(tail -n 12 "$kafka/log")" >&2
}

begin_broker() {
    local slot listeners
    for slot in 901 902 903 904; do native[slot]=$(free_port); done
    kafka_plain=127.0.0.1:${native[901]} kafka_secure=127.0.0.1:${native[902]} kafka_misnamed=127.0.0.1:${native[903]}
    listeners=PLAIN://$kafka_plain,SECURE://$kafka_secure,CONTROLLER://127.0.0.1:${native[904]}
    mkdir "$kafka"
    (CAPSTAN_CERTS=$kafka/certs && export CAPSTAN_CERTS && "$capstan" cert create-ca && "$capstan" cert create-node 127.0.0.1) >/dev/null
    cat "$kafka/certs/node.key" "$kafka/certs/node.crt" >"$kafka/broker.pem"
    cat >"$kafka/settings" <<END
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:${native[904]}
controller.listener.names=CONTROLLER
inter.broker.listener.name=PLAIN
listeners=$listeners,MISNAMED://$kafka_misnamed
advertised.listeners=$listeners,MISNAMED://localhost:${native[903]}
listener.security.protocol.map=PLAIN:PLAINTEXT,SECURE:SASL_SSL,MISNAMED:PLAINTEXT,CONTROLLER:PLAINTEXT
sasl.enabled.mechanisms=SCRAM-SHA-512,PLAIN
listener.name.secure.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
listener.name.secure.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_ann='$kafka_password';
listener.name.secure.ssl.client.auth=required
ssl.keystore.type=PEM
ssl.keystore.location=$kafka/broker.pem
ssl.truststore.type=PEM
ssl.truststore.location=$kafka/certs/ca.crt
log.dirs=$kafka/data
log.cleaner.dedupe.buffer.size=4194304
num.partitions=3
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
END
    printf '%s\n' "$@" >>"$kafka/settings"
    "$JDK25/bin/javac" -proc:none -cp "$installed/*" -d "$kafka" "$root/scripts/live/kafka/Topics.java"
    (kafka_java kafka.tools.StorageTool format -t Y2Fwc3Rhbi1zaW5rcy0wMQ -c "$kafka/settings" \
        --add-scram "SCRAM-SHA-512=[name=ann,password=$kafka_password]") >/dev/null || fail "$(<"$kafka/log")"
    start_broker
}

start_broker() {
    kafka_java kafka.Kafka "$kafka/settings" >/dev/null &
    broker_pid=$!
    background+=" $!"
    disown
    for _ in $(seq 900); do
        ! listens "${native[901]}" || return 0
        kill -0 "$broker_pid" 2>/dev/null || break
        sleep 0.2
    done
    fail "the broker does not start: $(tail "$kafka/log")"
}

kill_broker() {
    kill -9 "$broker_pid"
    while kill -0 "$broker_pid" 2>/dev/null; do sleep 0.05; done
}
