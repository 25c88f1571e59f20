# Sourced after applications/application.sh. start_cassandra FOLDER PORT STORAGE_PORT starts one real Cassandra 5 node on
# loopback, which ends with the script, and sets `cassandra` to its process id. JAVA17 names a Java 17.
start_cassandra() {
    local java=${JAVA17:-$(ls /usr/lib/jvm/java-17-*/bin/java 2>/dev/null | head -n 1)} package opens=()
    [ -n "$java" ] || skip "Cassandra needs Java 17 (Debian: openjdk-17-jre-headless)"
    from_maven org.apache.cassandra:cassandra-all:5.0.9
    mkdir -p "$1"
    cat >"$1/cassandra.yaml" <<END
cluster_name: reference
num_tokens: 1
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
commitlog_sync: periodic
commitlog_sync_period: 10000ms
endpoint_snitch: SimpleSnitch
listen_address: 127.0.0.1
rpc_address: 127.0.0.1
native_transport_port: $2
storage_port: $3
seed_provider: [{class_name: org.apache.cassandra.locator.SimpleSeedProvider, parameters: [{seeds: "127.0.0.1:$3"}]}]
auto_snapshot: false
read_request_timeout: 60s
range_request_timeout: 60s
write_request_timeout: 60s
counter_write_request_timeout: 60s
END
    echo '<configuration><root level="OFF"/></configuration>' >"$1/logback.xml"
    for package in java.base/{java.{io,lang,lang.ref,lang.reflect,net,nio,util,util.concurrent,util.concurrent.atomic},jdk.internal.{misc,ref},sun.nio.ch} \
        java.rmi/sun.rmi.{registry,server} java.management.rmi/com.sun.jmx.remote.internal.rmi jdk.management/com.sun.management.internal; do
        opens+=("--add-opens=$package=ALL-UNNAMED")
    done
    "$java" -Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "${opens[@]}" -javaagent:"$(ls "$installed"/jamm-*.jar)" -Duser.timezone=UTC \
        -Dcassandra.config="file://$1/cassandra.yaml" -Dcassandra.storagedir="$1" -Dlogback.configurationFile="$1/logback.xml" \
        -Dcassandra.unsafesystem=true -Dcassandra.skip_wait_for_gossip_to_settle=0 -Dcassandra.test.flush_local_schema_changes=false \
        -Dcassandra-foreground=true -cp "$installed/*" org.apache.cassandra.service.CassandraDaemon >"$1/output" 2>&1 &
    cassandra=$! background+=" $!"
    disown
    for _ in $(seq 300); do
        ! listens "$2" || return 0
        kill -0 "$cassandra" 2>/dev/null || break
        sleep 1
    done
    tail -n 20 "$1/output"
    fail "Cassandra did not start"
}
