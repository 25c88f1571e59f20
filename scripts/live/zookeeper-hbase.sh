#!/usr/bin/env bash
# HBase creates, writes and reads tables while the tree's leader is killed three times, and its servers keep their sessions.
# The last line is `N passed, N failed[, N skipped]`.
. "$(dirname "${BASH_SOURCE[0]}")/zookeeper/nodes.sh"

# Its Hadoop does not run on Java 25.
compilers=(/usr/lib/jvm/*-17-*/bin/javac)
java17=${compilers[0]%c}
if [ ! -x "$java17" ]; then
    from_conda openjdk=17
    java17=$installed/bin/java
fi
from_maven org.apache.hbase:hbase-server:2.6.4-hadoop3

begin_zookeeper_nodes
native[100]=$(free_port)
run_under_kills "$java17" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx1g \
    --add-opens=java.base/{java.nio,sun.nio.ch,java.lang,jdk.internal.misc}=ALL-UNNAMED \
    -cp "$installed/*" "$sources/HBaseTables.java" "$ensemble" "${native[100]}" "$(free_port)"
