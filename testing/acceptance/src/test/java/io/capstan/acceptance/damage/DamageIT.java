package io.capstan.acceptance.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.acceptance.Retries;
import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.ProcessTest;
import io.capstan.client.net.Address;
import io.capstan.server.local.LocalPorts;
import io.capstan.verify.live.NodeProcess;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a node's process does about its disk.
@ProcessTest
class DamageIT {
    @Test
    void aBitThatFlipsInTheStoreDoesNotEndTheProcess(ProcessCluster cluster) throws IOException {
        cluster.start(1);
        ClusterNode node = cluster.node(1);
        node.sql("CREATE TABLE t AS SELECT g, md5(g::text) FROM generate_series(1, 2000) g");
        node.terminate();
        FileDamage.FLIPPED.applyTo(FileKind.TABLE.victimsIn(node.data()).getFirst());

        node.start().awaitReady();

        Retries.eventually(() ->
                assertThat(node.admin("/metrics"))
                        .containsPattern("\ncapstan_storage_last_damage_timestamp_seconds [1-9]"));
        Retries.eventually(() ->
                assertThat(node.sql("SELECT count(*) FROM t WHERE md5 = md5(g::text)"))
                        .containsExactly("2000"));
    }

    private static NodeProcess withFailingFiles(ProcessCluster cluster, String... words)
            throws Exception {
        ProcessBuilder builder = ProcessCluster.command(List.of(words));
        builder.environment().put("LD_PRELOAD", FileDamage.library(cluster.folder()).toString());
        NodeProcess process = new NodeProcess("failing", cluster.folder());
        process.launch(builder);
        return process;
    }

    @Test
    void aNodeWhoseLogFailsExitsWithTheErrorOfTheSystem(ProcessCluster cluster) throws Exception {
        ClusterNode node = cluster.node(1);
        try (NodeProcess process =
                withFailingFiles(
                        cluster,
                        "start",
                        "--data",
                        node.data().toString(),
                        "--listen",
                        node.address())) {
            process.awaitReady();
            node.sql("CREATE TABLE t (v int)");
            FileDamage.IO_ERROR.applyTo(FileKind.NEWEST_SEGMENT.victimsIn(node.data()).getFirst());

            assertThatThrownBy(() -> node.sql("INSERT INTO t VALUES (1)"))
                    .hasCauseInstanceOf(SQLException.class);
            assertThat(process.exitCode()).isOne();
            assertThat(process.log()).contains("Input/output error");
        }
    }

    @Test
    @Tag("deep")
    void aDemoClosesThePortsOfTheFailedNodeAndGoesOn(ProcessCluster cluster) throws Exception {
        Path kept = cluster.folder().resolve("demo");
        try (NodeProcess demo =
                withFailingFiles(cluster, "demo", "--port", "0", "--keep", kept.toString())) {
            String[] nodes = demo.readyLine().split("[ ,]", -1);
            FileDamage.IO_ERROR.applyTo(
                    FileKind.NEWEST_SEGMENT.victimsIn(kept.resolve("n1")).getFirst());
            Runnable write =
                    () -> cluster.capstan("kv", "put", "k", "v", "--server", nodes[2]).output();
            Retries.eventually(write);

            int sqlPort = LocalPorts.sqlOf(Address.parse(nodes[1]).port());
            Retries.eventually(() ->
                    assertThatThrownBy(() ->
                                    new Socket(InetAddress.getLoopbackAddress(), sqlPort).close())
                            .isInstanceOf(ConnectException.class));
            Retries.eventually(write);
            assertThat(demo.log()).contains("n1 has failed", "Input/output error");
        }
    }
}
