package io.capstan.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `capstan start` with one process per node: nodes find each other by `--join`, and signals
/// stop them.
@Tag("slow")
class StartCommandIT {
    @TempDir Path folder;

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private List<Integer> ports = List.of();

    @AfterEach
    void stopNodes() {
        nodes.forEach(NodeProcess::close);
    }

    /// Starts node `number` in its folder.
    private NodeProcess start(int number, String name, String... more) throws IOException {
        return start(number, folder.resolve("data" + number), name, more);
    }

    /// Uses a disk that reveals missing syncs.
    private NodeProcess start(int number, Path data, String name, String... more)
            throws IOException {
        List<String> options =
                new ArrayList<>(
                        List.of(
                                "--data",
                                data.toString(),
                                "--listen",
                                address(number),
                                "--disk",
                                "held"));
        options.addAll(List.of(more));
        NodeProcess node = NodeProcess.start(folder, name, options.toArray(String[]::new));
        nodes.add(node);
        return node;
    }

    private String address(int number) {
        return "127.0.0.1:" + ports.get(number);
    }

    private String list() {
        return address(0) + "," + address(1) + "," + address(2);
    }

    private void startThree(boolean again) throws IOException {
        if (ports.isEmpty()) ports = LocalPorts.free(4);
        nodes.clear();
        String[] join = again ? new String[0] : new String[] {"--join", list()};
        if (again) startByFile(0, "n1");
        for (int i = again ? 1 : 0; i < 3; i++) start(i, "n" + (i + 1), join);
        for (NodeProcess node : nodes)
            assertThat(node.firstLine()).as(node.errors()).startsWith("ready name=n");
    }

    /// Like [#start(int, String, String...)], but with settings from a file, one of them overridden
    /// by a flag.
    private void startByFile(int number, String name) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve(name + ".conf"),
                        "data = "
                                + folder.resolve("data" + number)
                                + "\nlisten = 127.0.0.1:1\nlog.segment_size = 1MiB\n");
        nodes.add(
                NodeProcess.start(
                        folder, name, "--config", file.toString(), "--listen", address(number)));
    }

    private int run(String... args) {
        out.getBuffer().setLength(0);
        List<String> whole = new ArrayList<>(List.of(args));
        whole.addAll(List.of("--server", list(), "--deadline", "60"));
        Terminal terminal =
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false);
        return Capstan.run(terminal, whole.toArray(String[]::new));
    }

    private String output(String... args) {
        assertThat(run(args)).as(err.toString()).isEqualTo(ExitCode.OK);
        return out.toString();
    }

    /// On a busy machine the client may retry, and find that its first attempt succeeded.
    private void createTable() {
        assertThat(run("table", "create", "words", "--shards", "2"))
                .as(err.toString())
                .isIn(ExitCode.OK, ExitCode.UNKNOWN);
    }

    private Path rows(int count) throws IOException {
        String text =
                IntStream.range(0, count)
                        .mapToObj(i -> "k" + i + "\tv" + i + "\n")
                        .collect(Collectors.joining());
        return Files.writeString(folder.resolve("rows.tsv"), text);
    }

    @Test
    void acknowledgedRowsSurviveKillingAllNodes() throws IOException {
        startThree(false);
        createTable();
        output("kv", "import", rows(20).toString(), "--table", "words");
        nodes.forEach(NodeProcess::kill);
        startThree(true);
        String scanned = output("kv", "scan", "--table", "words");
        assertThat(scanned.lines().collect(Collectors.toSet())).hasSize(20).contains("k7\tv7");
        for (NodeProcess node : nodes) node.terminate();
        for (NodeProcess node : nodes) assertThat(node.exitCode()).as(node.errors()).isZero();
    }

    @Test
    void joiningAnotherClusterWithAUsedFolderIsRefused() throws IOException {
        ports = LocalPorts.free(2);
        NodeProcess own = start(0, "n1", "--join", address(0));
        NodeProcess other = start(1, "n2", "--join", address(1));
        for (NodeProcess node : nodes) assertThat(node.firstLine()).startsWith("ready name=n");
        own.terminate();
        assertThat(own.exitCode()).isEqualTo(ExitCode.OK);

        NodeProcess astray = start(0, "n1", "--join", address(0) + "," + address(1));

        assertThat(astray.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(astray.errors())
                .containsPattern(
                        "capstan start: CAP-1601: the data folder "
                                + folder.resolve("data0")
                                + " belongs to cluster k\\d+, .* "
                                + address(1)
                                + " of k\\d+; ");
        other.terminate();
        assertThat(other.exitCode()).isEqualTo(ExitCode.OK);
    }

    @Test
    void aFourthNodeJoinsAndADuplicateNameIsRefused() throws IOException {
        startThree(false);
        NodeProcess fourth = start(3, "n4", "--join", list());
        assertThat(fourth.firstLine()).startsWith("ready name=n4 native=" + address(3) + " admin=");
        createTable();
        nodes.get(0).kill();
        NodeProcess emptied = start(0, folder.resolve("other"), "n1", "--join", list());
        assertThat(emptied.firstLine()).isEmpty();
        assertThat(emptied.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(emptied.errors()).contains("already has a node n1", "start it under a new name");
        Pattern alive = Pattern.compile("n4 +" + address(3) + " .* alive");
        for (int tries = 0; tries < 50 && !alive.matcher(out.toString()).find(); tries++)
            run("status");
        assertThat(out.toString()).containsPattern(alive);
    }
}
