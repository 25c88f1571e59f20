package io.capstan.acceptance.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.CommandResult;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.ProcessTest;
import io.capstan.cli.common.ExitCode;
import io.capstan.verify.live.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests `capstan node` on real processes: a node is killed, and another one replaces it.
@ProcessTest
class NodeCommandIT {
    private static final int ROWS = 300;

    private final ProcessCluster cluster;

    NodeCommandIT(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    private NodeProcess start(int number, String data) {
        return cluster.node(number).start("--data", data, "--join", cluster.addresses(3));
    }

    private String output(String... words) {
        return cluster.run(words).output();
    }

    private String refusal(String... words) {
        CommandResult result = cluster.run(words);
        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
        return result.err();
    }

    private Path rows(String prefix) throws IOException {
        String text =
                IntStream.range(0, ROWS)
                        .mapToObj(i -> prefix + i + "\tv" + i + "\n")
                        .collect(Collectors.joining());
        return Files.writeString(cluster.folder().resolve(prefix + ".tsv"), text);
    }

    private NodeProcess threeNodesWithATable() throws IOException {
        cluster.start(3);
        assertThat(cluster.run("table", "create", "words", "--shards", "6").exitCode())
                .isIn(ExitCode.OK, ExitCode.UNKNOWN);
        output("kv", "import", rows("before").toString(), "--table", "words");
        return cluster.node(3);
    }

    @Test
    void aKilledNodeIsReplacedDuringWrites() throws IOException {
        NodeProcess lost = threeNodesWithATable();
        assertThat(output("cluster", "settings")).containsPattern("healing +on");
        // The test decides where the replicas are.
        output("cluster", "set", "balancing=off");
        assertThat(start(4, "n4").readyLine()).startsWith("ready name=n4");
        assertThat(output("node", "list")).containsPattern("(?m)^n4 .* alive$");
        assertThat(refusal("node", "replace", "n3", "--with", "n2"))
                .contains("CAP-1308", "capstan node remove n3");
        jobsDrainANodeAndMoveAReplica();
        lost.kill();
        Path during = rows("during");
        CompletableFuture<Integer> imported =
                CompletableFuture.supplyAsync(
                        () ->
                                cluster.run(
                                                "kv",
                                                "import",
                                                during.toString(),
                                                "--table",
                                                "words",
                                                "--in-flight",
                                                "1")
                                        .exitCode(),
                        Thread::startVirtualThread);

        String told = output("node", "replace", "n3", "--with", "n4");

        assertThat(told.lines().toList().getLast()).isEqualTo("job 4: replace n3 with n4: done");
        assertThat(imported.join()).isEqualTo(ExitCode.OK);
        assertThat(output("shard", "list")).doesNotContain("n3").contains("n4");
        assertThat(output("shard", "verify").lines()).hasSize(7);
        assertThat(output("kv", "scan", "--table", "words").lines()).hasSize(2 * ROWS);
        assertThat(output("job", "list")).contains("drain node n4", "replace n3 with n4");
        assertThat(output("node", "list")).contains("n4").doesNotContain(cluster.node(3).address());
        assertThat(refusal("node", "remove", "n3"))
                .contains("CAP-1306", "was removed from the cluster already");

        removedNodeRefusesToStart();
    }

    private void jobsDrainANodeAndMoveAReplica() {
        assertThat(output("node", "drain", "n4")).endsWith("job 1: drain node n4: done\n");
        assertThat(output("status")).contains("capstan node undrain n4");
        assertThat(refusal("shard", "move", "s2", "--from", "n3", "--to", "n4"))
                .contains("n4 takes no replicas");
        output("node", "undrain", "n4");
        output("shard", "move", "s2", "--from", "n3", "--to", "n4");
        output("shard", "move", "s2", "--leader", "--to", "n4");
        assertThat(output("job", "show", "2"))
                .contains("move shard s2 of words from n3 to n4", "done");
        assertThat(output("job", "list", "--json")).contains("{\"job\":3,\"work\":\"leader\"");
        assertThat(refusal("job", "cancel", "2")).contains("job 2 has ended");
    }

    /// At the first start its peers tell the node that it was removed; later it knows by itself.
    private void removedNodeRefusesToStart() {
        String told = "node n3 was removed from the cluster";
        NodeProcess back = start(3, "n3");
        assertThat(back.readyLine()).isEmpty();
        assertThat(back.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(back.log()).contains(told);
        NodeProcess again = start(3, "n3");
        assertThat(again.readyLine()).isEmpty();
        assertThat(again.exitCode()).isEqualTo(ExitCode.FAILED);
        NodeProcess emptied = start(3, "other");
        assertThat(emptied.readyLine()).isEmpty();
        assertThat(emptied.log()).contains("already has a node n3");
    }
}
