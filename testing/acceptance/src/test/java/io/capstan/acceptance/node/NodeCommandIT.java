package io.capstan.acceptance.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.start.NodeProcess;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.server.local.LocalPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `capstan node` on real processes: a node is killed, and another one replaces it.
@Tag("slow")
class NodeCommandIT {
    private static final int ROWS = 300;

    @TempDir Path folder;

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<Integer> ports = LocalPorts.free(4);

    @AfterEach
    void stopNodes() {
        nodes.forEach(NodeProcess::close);
    }

    private String address(int number) {
        return "127.0.0.1:" + ports.get(number - 1);
    }

    private String founders() {
        return address(1) + "," + address(2) + "," + address(3);
    }

    private NodeProcess start(int number, String data) throws IOException {
        NodeProcess node =
                NodeProcess.start(
                        folder,
                        "n" + number,
                        "--data",
                        folder.resolve(data).toString(),
                        "--listen",
                        address(number),
                        "--join",
                        founders());
        nodes.add(node);
        return node;
    }

    private int run(String... args) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        List<String> whole = new ArrayList<>(List.of(args));
        whole.addAll(List.of("--server", address(1) + "," + address(2), "--deadline", "60"));
        Terminal terminal =
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false);
        return Capstan.run(terminal, whole.toArray(String[]::new));
    }

    private String output(String... args) {
        assertThat(run(args)).as(err.toString()).isEqualTo(ExitCode.OK);
        return out.toString();
    }

    private Path rows(String prefix) throws IOException {
        String text =
                IntStream.range(0, ROWS)
                        .mapToObj(i -> prefix + i + "\tv" + i + "\n")
                        .collect(Collectors.joining());
        return Files.writeString(folder.resolve(prefix + ".tsv"), text);
    }

    private NodeProcess threeNodesWithATable() throws IOException {
        for (int i = 1; i <= 3; i++) start(i, "data" + i);
        for (NodeProcess node : nodes) assertThat(node.firstLine()).startsWith("ready name=n");
        assertThat(run("table", "create", "words", "--shards", "6"))
                .as(err.toString())
                .isIn(ExitCode.OK, ExitCode.UNKNOWN);
        output("kv", "import", rows("before").toString(), "--table", "words");
        return nodes.getLast();
    }

    private static int imports(Path rows, String server) {
        StringWriter words = new StringWriter();
        Terminal silent = new Terminal(new PrintWriter(words), new PrintWriter(words), false);
        return Capstan.run(
                silent,
                "kv",
                "import",
                rows.toString(),
                "--table",
                "words",
                "--in-flight",
                "1",
                "--server",
                server,
                "--deadline",
                "60");
    }

    @Test
    void aKilledNodeIsReplacedDuringWrites() throws IOException {
        NodeProcess lost = threeNodesWithATable();
        assertThat(output("cluster", "settings")).containsPattern("healing +on");
        // The test decides where the replicas are.
        output("cluster", "set", "balancing=off");
        assertThat(start(4, "data4").firstLine()).startsWith("ready name=n4");
        assertThat(output("node", "list")).containsPattern("(?m)^n4 .* alive$");
        assertThat(run("node", "replace", "n3", "--with", "n2")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("CAP-1308", "capstan node remove n3");
        jobsDrainANodeAndMoveAReplica();
        lost.kill();
        Path during = rows("during");
        CompletableFuture<Integer> imported =
                CompletableFuture.supplyAsync(
                        () -> imports(during, address(1)), Thread::startVirtualThread);

        String told = output("node", "replace", "n3", "--with", "n4");

        assertThat(told.lines().toList().getLast()).isEqualTo("job 4: replace n3 with n4: done");
        assertThat(imported.join()).isEqualTo(ExitCode.OK);
        assertThat(output("shard", "list")).doesNotContain("n3").contains("n4");
        assertThat(output("shard", "verify").lines()).hasSize(7);
        assertThat(output("kv", "scan", "--table", "words").lines()).hasSize(2 * ROWS);
        assertThat(output("job", "list")).contains("drain node n4", "replace n3 with n4");
        assertThat(output("node", "list")).contains("n4").doesNotContain(address(3));
        assertThat(run("node", "remove", "n3")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("CAP-1306", "was removed from the cluster already");

        removedNodeRefusesToStart();
    }

    private void jobsDrainANodeAndMoveAReplica() {
        assertThat(output("node", "drain", "n4")).endsWith("job 1: drain node n4: done\n");
        assertThat(output("status")).contains("capstan node undrain n4");
        assertThat(run("shard", "move", "s2", "--from", "n3", "--to", "n4"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("n4 takes no replicas");
        output("node", "undrain", "n4");
        output("shard", "move", "s2", "--from", "n3", "--to", "n4");
        output("shard", "move", "s2", "--leader", "--to", "n4");
        assertThat(output("job", "show", "2"))
                .contains("move shard s2 of words from n3 to n4", "done");
        assertThat(output("job", "list", "--json")).contains("{\"job\":3,\"work\":\"leader\"");
        assertThat(run("job", "cancel", "2")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("job 2 has ended");
    }

    /// At the first start its peers tell the node that it was removed; later it knows by itself.
    private void removedNodeRefusesToStart() throws IOException {
        String told = "node n3 was removed from the cluster";
        NodeProcess back = start(3, "data3");
        assertThat(back.firstLine()).isEmpty();
        assertThat(back.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(back.errors()).contains(told);
        NodeProcess again = start(3, "data3");
        assertThat(again.firstLine()).isEmpty();
        assertThat(again.exitCode()).isEqualTo(ExitCode.FAILED);
        NodeProcess emptied = start(3, "other");
        assertThat(emptied.firstLine()).isEmpty();
        assertThat(emptied.errors()).contains("already has a node n3");
    }
}
