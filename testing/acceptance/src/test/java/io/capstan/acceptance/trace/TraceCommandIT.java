package io.capstan.acceptance.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.Address;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.server.local.LocalCluster;
import io.capstan.server.local.LocalPorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Traces requests on three real nodes, and checks the output of `capstan trace` and `capstan
/// logs`.
@Tag("slow")
class TraceCommandIT {
    private static final Pattern TOLD = Pattern.compile("trace ([0-9a-f]{32}) took ([0-9.]+) ms\n");
    private static final Pattern LEG = Pattern.compile("(-?[0-9]+\\.[0-9]{3})");
    private static final long PATIENCE_NANOS = 30_000_000_000L;

    @TempDir static Path folder;
    private static LocalCluster cluster;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeAll
    static void startTheCluster() {
        cluster =
                LocalCluster.start(
                        new LocalCluster.Plan(folder.resolve("data"), 3, OptionalInt.of(0), false));
        TraceCommandIT first = new TraceCommandIT();
        first.output("n1", "table", "create", "demo", "--shards", "1", "--deadline", "60");
        // The entries that a new leader sends while it probes its followers carry no trace.
        first.output("n1", "kv", "put", "first", "v", "--deadline", "60");
    }

    @AfterAll
    static void stopTheCluster() {
        cluster.close();
    }

    @Test
    @Timeout(60)
    void aTracedSqlStatementShowsItsCommitAtTheReplicas() throws SQLException {
        String trace = "5".repeat(32);
        String url =
                "jdbc:postgresql://" + cluster.sqlAddresses().getFirst() + "/capstan?user=capstan";
        try (var connection = DriverManager.getConnection(url);
                var statement = connection.createStatement()) {
            statement.execute("create table traced (id int primary key)");
            statement.execute(
                    "insert into traced values (1) /*traceparent='00-"
                            + trace
                            + "-"
                            + "6".repeat(16)
                            + "-01'*/");
        }
        assertThat(output("n1", "trace", trace)).contains("transaction_read", "fsync", "apply");
    }

    private static String address(String node) {
        return cluster.entries().stream()
                .filter(entry -> entry.name().equals(node))
                .map(NodeEntry::address)
                .findFirst()
                .orElseThrow();
    }

    private int run(String node, String... args) {
        String[] whole = Arrays.copyOf(args, args.length + 2);
        whole[args.length] = "--server";
        whole[args.length + 1] = address(node);
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        return Capstan.run(
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false), whole);
    }

    private String output(String node, String... args) {
        assertThat(run(node, args)).as(err.toString()).isEqualTo(ExitCode.OK);
        return out.toString();
    }

    /// The trace id and latency that a command with `--trace` prints.
    private Matcher traced(String node, String... args) {
        output(node, args);
        Matcher told = TOLD.matcher(err.toString());
        assertThat(told.matches()).as(err.toString()).isTrue();
        return told;
    }

    /// The trace once all three nodes have applied the write.
    private List<String> completeTrace(String id) {
        long end = System.nanoTime() + PATIENCE_NANOS;
        List<String> lines = output("n1", "trace", id).lines().toList();
        while (!isAppliedByAll(lines)) {
            if (System.nanoTime() > end)
                throw new AssertionError("not applied everywhere: " + String.join("\n", lines));
            LockSupport.parkNanos(50_000_000L);
            lines = output("n1", "trace", id).lines().toList();
        }
        return lines;
    }

    /// If the client sent a write twice, each replica applies it twice.
    private static boolean isAppliedByAll(List<String> lines) {
        return Stream.of("n1", "n2", "n3").allMatch(node -> has(lines, node, "apply done"));
    }

    private static boolean has(List<String> lines, String node, String what) {
        Pattern line = Pattern.compile(".* " + node + " .* " + what + " .*");
        return lines.stream().anyMatch(one -> line.matcher(one).matches());
    }

    private static double sum(String path) {
        String legs = path.substring(0, path.indexOf(" = "));
        return LEG.matcher(legs).results().mapToDouble(m -> Double.parseDouble(m.group())).sum();
    }

    @Test
    void aTracedWriteShowsEveryStageAndItsTimesAddUp() {
        for (String node : List.of("n1", "n2", "n3")) {
            Matcher told = traced(node, "kv", "put", "k", "v", "--trace");
            List<String> lines = completeTrace(told.group(1));

            assertThat(has(lines, node, "request write demo, done")).as(lines.toString()).isTrue();
            for (String replica : List.of("n1", "n2", "n3"))
                for (String part : List.of("append", "fsync", "commit", "apply"))
                    assertThat(has(lines, replica, part))
                            .as("%s %s in%n%s", replica, part, String.join("\n", lines))
                            .isTrue();
            assertThat(lines).anyMatch(line -> line.contains(" serve done"));
            assertThat(lines.getLast())
                    .startsWith("path  client ")
                    .contains("route", "append", "fsync", "commit", "apply", "reply");
            double took = Double.parseDouble(told.group(2));
            assertThat(sum(lines.getLast())).isBetween(took * 0.9, took * 1.1);
        }
    }

    @Test
    void readsAndCompareAndSetsCanBeTraced() {
        output("n1", "kv", "put", "r", "v");
        String get = traced("n2", "kv", "get", "r", "--trace").group(1);
        assertThat(output("n3", "trace", get)).contains("request get demo, done", "read ");
        String cas = traced("n2", "kv", "cas", "r", "w", "--expect", "v", "--trace").group(1);
        assertThat(output("n3", "trace", cas)).contains("request cas demo, done");
        assertThat(output("n3", "trace", cas, "--json"))
                .startsWith("{\"trace\":\"" + cas + "\",\"node\":\"")
                .contains("\"name\":\"fsync\"");
    }

    @Test
    void theLogsOfAllNodesAreMergedInCausalOrder() {
        String id = traced("n2", "kv", "put", "logged", "v", "--trace").group(1);
        completeTrace(id);
        List<String> lines = output("n3", "logs", "--trace", id).lines().toList();
        assertThat(lines).allMatch(line -> line.contains("trace_id=" + id));
        for (String node : List.of("n1", "n2", "n3"))
            assertThat(lines).anyMatch(line -> line.contains(node + "  applied"));
        assertThat(String.join("\n", lines))
                .containsPattern("^\\S+ DEBUG n2  received the request")
                .containsSubsequence(
                        "began to serve",
                        "learned of the entry",
                        "committed",
                        "sent the outcome",
                        "INFO  n2  write of demo took");
        assertThat(output("n1", "logs", "--node", "n3", "--since", "1h"))
                .contains("INFO  n3  the node has recovered")
                .doesNotContain("INFO  n1", "DEBUG");
        assertThat(output("n1", "logs", "--trace", id, "--level", "info", "--tail", "1", "--json"))
                .contains("\"event.name\":\"capstan.request.traced\"")
                .hasLineCount(1);
    }

    @Test
    void anUnknownTraceIsReported() {
        assertThat(run("n1", "trace", "00000000000000010000000000000001"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("no node has spans of trace").hasLineCount(1);
    }

    @Test
    void requestsAreNotTracedByDefault() {
        output("n1", "kv", "put", "quiet", "v");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void aMalformedClientSpanIsRefused() throws IOException, InterruptedException {
        int port = LocalPorts.adminOf(Address.parse(address("n1")).port());
        String page = "http://127.0.0.1:" + port + "/traces/00000000000000010000000000000001";
        for (String query :
                List.of("", "?span=1&start_us=1&took_us=1", "?span=0000000000000001&start_us=-1")) {
            HttpRequest post =
                    HttpRequest.newBuilder(URI.create(page + query))
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build();
            assertThat(
                            HttpClient.newHttpClient()
                                    .send(post, HttpResponse.BodyHandlers.ofString())
                                    .statusCode())
                    .isEqualTo(400);
        }
    }
}
