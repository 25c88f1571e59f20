package io.capstan.acceptance.start;

import static io.capstan.acceptance.Retries.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.CommandResult;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.ProcessTest;
import io.capstan.cli.common.ExitCode;
import io.capstan.verify.live.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests `capstan start` with one process per node: nodes find each other by `--join`, and signals
/// stop them.
@ProcessTest
class StartCommandIT {
    /// On a busy machine the client may retry, and find that its first attempt succeeded.
    private static void createTable(ProcessCluster cluster) {
        CommandResult created = cluster.run("table", "create", "words", "--shards", "2");
        assertThat(created.exitCode()).as(created.err()).isIn(ExitCode.OK, ExitCode.UNKNOWN);
    }

    @Test
    void acknowledgedRowsSurviveKillingAllNodes(ProcessCluster cluster) throws IOException {
        cluster.start(3, "--disk", "held"); // this disk reveals missing syncs
        createTable(cluster);
        Path rows =
                Files.write(
                        cluster.folder().resolve("rows.tsv"),
                        IntStream.range(0, 20).mapToObj(i -> "k" + i + "\tv" + i).toList());
        cluster.run("kv", "import", rows.toString(), "--table", "words").output();
        assertThat(cluster.nodes()).allMatch(ClusterNode::kill);

        List<NodeProcess> nodes =
                List.of(
                        startByFile(cluster, cluster.node(1)),
                        cluster.node(2).start(),
                        cluster.node(3).start());
        nodes.forEach(NodeProcess::awaitReady);

        String scanned = cluster.run("kv", "scan", "--table", "words").output();
        assertThat(scanned.lines().distinct()).hasSize(20).contains("k7\tv7");
        nodes.forEach(node -> Thread.startVirtualThread(node::terminate));
        for (NodeProcess node : nodes) assertThat(node.exitCode()).isZero();
    }

    /// A flag overrides one of the file's settings.
    private static NodeProcess startByFile(ProcessCluster cluster, ClusterNode node)
            throws IOException {
        Files.writeString(
                cluster.folder().resolve("node.conf"),
                "data = " + node.data() + "\nlisten = 127.0.0.1:1\nlog.segment_size = 1MiB\n");
        return cluster.spawn(
                "start",
                "--name",
                node.name(),
                "--config",
                "node.conf",
                "--listen",
                node.address());
    }

    @Test
    void joiningAnotherClusterWithAUsedFolderIsRefused(ProcessCluster cluster) {
        ClusterNode own = cluster.node(1);
        ClusterNode other = cluster.node(2);
        cluster.nodes().forEach(node -> node.start("--join", node.address()));
        cluster.nodes().forEach(ClusterNode::awaitReady);
        own.terminate();
        assertThat(own.exitCode()).isEqualTo(ExitCode.OK);

        own.start("--join", cluster.addresses(2));

        assertThat(own.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(own.log())
                .containsPattern(
                        "capstan start: CAP-1601: the data folder "
                                + own.data()
                                + " belongs to cluster k\\d+, .* "
                                + other.address()
                                + " of k\\d+; ");
        assertThat(other.sql("SELECT 1, 'a'")).containsExactly("1|a");
        assertThat(other.admin("/livez")).startsWith("HTTP/1.1 200");
        other.terminate();
        assertThat(other.exitCode()).isEqualTo(ExitCode.OK);
    }

    @Test
    void aFourthNodeJoinsAndADuplicateNameIsRefused(ProcessCluster cluster) {
        cluster.start(3);
        ClusterNode fourth = cluster.node(4).start("--join", cluster.addresses(3));
        assertThat(fourth.readyLine())
                .startsWith("ready name=n4 native=" + fourth.address() + " admin=");
        createTable(cluster);
        cluster.node(1).kill();
        ClusterNode emptied =
                cluster.node(1).start("--data", "other", "--join", cluster.addresses(3));
        assertThat(emptied.readyLine()).isEmpty();
        assertThat(emptied.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(emptied.log()).contains("already has a node n1", "start it under a new name");
        eventually(() ->
                assertThat(cluster.run("status").out())
                        .containsPattern("n4 +" + fourth.address() + " .* alive"));
    }
}
