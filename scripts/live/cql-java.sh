#!/usr/bin/env bash
# Cassandra's Java driver on three nodes, one of which is killed and comes back; then Spring Data Cassandra.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/cql/nodes.sh"
from_maven org.apache.cassandra:java-driver-{core,query-builder}:4.19.2 org.springframework.data:spring-data-cassandra:5.0.9 \
    org.slf4j:slf4j-nop:2.0.17 at.yawk.lz4:lz4-java:1.10.4
run() { "$JDK25/bin/java" -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow "$@"; }

begin_cluster
mkdir "$work/classes"
"$JDK25/bin/javac" -parameters -proc:none -nowarn -cp "$installed/*" -d "$work/classes" "$sources"/{JavaDriver,SpringData}.java
# The program asks for each fault on its output.
run -cp "$work/classes:$installed/*" JavaDriver $(cql_address 1 2 3) >"$work/wishes" &
driver=$! background+=" $!"
await_wish() {
    until grep -qx "$1" "$work/wishes"; do
        kill -0 "$driver" 2>/dev/null || fail "the driver's program ended before '$1'"
        sleep 0.2
    done
}
await_wish kill
kill_node 3
await_wish start
start_node 3
wait "$driver"
said "the driver works, also while a node is killed and after it is back"
run -cp "$work/classes:$installed/*" SpringData $(cql_address 1)
said "Spring Data works"
