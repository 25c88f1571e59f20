package io.capstan.acceptance.kv;

import static io.capstan.acceptance.Retries.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.server.local.LocalCluster;
import io.capstan.transfer.row.KeyValue;
import io.capstan.transfer.row.RowFormat;
import io.capstan.transfer.write.RowWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests commands that need a cluster, with three real nodes in this process.
@Tag("slow")
class KvCommandIT {
    @TempDir static Path folder;
    private static LocalCluster cluster;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeAll
    static void startTheCluster() {
        cluster =
                LocalCluster.start(
                        new LocalCluster.Plan(folder.resolve("data"), 3, OptionalInt.of(0), false));
        KvCommandIT first = new KvCommandIT();
        int code = first.run("table", "create", "demo", "--shards", "3", "--deadline", "60");
        assertThat(code).as(first.err.toString()).isZero();
        assertThat(first.out.toString()).startsWith("demo: raft N=3");
    }

    @AfterAll
    static void stopTheCluster() {
        cluster.close();
    }

    /// The command line with `--server` added.
    private int run(String... args) {
        String server =
                cluster.entries().stream().map(NodeEntry::address).collect(Collectors.joining(","));
        String[] whole = java.util.Arrays.copyOf(args, args.length + 2);
        whole[args.length] = "--server";
        whole[args.length + 1] = server;
        return Capstan.run(
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false), whole);
    }

    private String output(String... args) {
        out.getBuffer().setLength(0);
        assertThat(run(args)).as(err.toString()).isEqualTo(ExitCode.OK);
        return out.toString();
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    @Test
    void putGetAndDeleteWork() {
        output("kv", "put", "hello", "wörld");
        assertThat(output("kv", "get", "hello")).isEqualTo("wörld\n");
        assertThat(output("kv", "get", "hello", "--json"))
                .isEqualTo("{\"key\":\"hello\",\"value\":\"wörld\"}\n");
        output("kv", "delete", "hello");
        assertThat(run("kv", "get", "hello")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("there is no key 'hello'");
    }

    @Test
    void putAndCasTakeATtlThatGetShows() {
        output("kv", "put", "brief", "v", "--ttl", "10m");
        assertThat(output("kv", "get", "brief", "--json"))
                .contains("\"value\":\"v\",\"expires\":\"2");
        output("kv", "cas", "brief", "w", "--expect", "v", "--ttl", "1h");
        assertThat(output("kv", "get", "brief")).isEqualTo("w\n");
        assertThat(err.toString()).contains("expires 2");
        assertThat(run("kv", "put", "brief", "v", "--ttl", "0s")).isEqualTo(ExitCode.USAGE);
        assertThat(run("kv", "put", "brief", "v", "--ttl", "soon")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void theCardStatesCommitWait() {
        assertThat(output("table", "create", "waiting", "--shards", "1", "--commit-wait", "on"))
                .contains("transaction externally consistent");
    }

    @Test
    void compareAndSetFailsOnADifferentValue() {
        output("kv", "cas", "lock", "ann", "--expect-absent");
        assertThat(run("kv", "cas", "lock", "bob", "--expect-absent")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("'lock'", "nothing has changed");
        assertThat(output("kv", "get", "lock")).isEqualTo("ann\n");
        assertThat(output("kv", "cas", "lock", "bob", "--expect", "ann", "--json"))
                .isEqualTo("{\"set\":true}\n");
        assertThat(output("kv", "get", "lock")).isEqualTo("bob\n");
    }

    @Test
    void aReadHoldsTheRequestedLevelOrIsRefused() {
        output("table", "create", "fresh", "--shards", "1", "--consistency-floor", "causal");
        output("kv", "put", "k", "v", "--table", "fresh");
        assertThat(output("kv", "get", "k", "--table", "fresh", "--consistency", "linearizable"))
                .isEqualTo("v\n");
        assertThat(run("kv", "get", "k", "--table", "fresh", "--consistency", "eventual"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(run("kv", "scan", "--table", "fresh", "--consistency", "bounded(1s)"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("floor").hasLineCount(2);
    }

    @Test
    void receiptsGoToStandardErrorOrTheirOwnField() {
        output("kv", "put", "told", "v", "--receipt");
        assertThat(err.toString())
                .matches(
                        "receipt shard=s\\d+ position=\\d+ stamp=\\d+\\.\\d+ answered=n\\d,n\\d"
                                + "(,n\\d| silent=n\\d) attempts=\\d+"
                                + " took=[0-9.]+ms contact=127\\.0\\.0\\.1:\\d+\\R");
        err.getBuffer().setLength(0);
        assertThat(output("kv", "get", "told", "--level", "linearizable", "--receipt"))
                .isEqualTo("v\n");
        assertThat(err.toString())
                .startsWith("receipt level=linearizable asked=linearizable shard=s");
        String held = "\"receipt\":{\"asked\":\"linearizable\",\"held\":\"linearizable\",";
        assertThat(output("kv", "get", "told", "--level", "linearizable", "--receipt", "--json"))
                .startsWith("{\"key\":\"told\",\"value\":\"v\"," + held + "\"shard\":")
                .hasLineCount(1);
        assertThat(
                        output(
                                "kv",
                                "scan",
                                "--prefix",
                                "told",
                                "--level",
                                "linearizable",
                                "--receipt",
                                "--json"))
                .startsWith(
                        "{\"key\":\"told\",\"value\":\"v\"}\n{"
                                + held
                                + "\"scope\":\"each-shard\",\"shard\":");
        assertThat(output("kv", "delete", "told", "--receipt", "--json"))
                .startsWith("{\"acknowledged\":1,\"receipt\":{\"asked\":null,\"held\":null,");
        assertThat(run("kv", "get", "told", "--receipt", "--json")).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString()).contains("{\"key\":\"told\",\"receipt\":{");
    }

    @Test
    void aSessionFileCarriesTheSessionToTheNextCommand() throws IOException {
        String file = folder.resolve("session").toString();
        for (int i = 0; i < 10; i++) {
            output("kv", "put", "mine", "v" + i, "--session", file);
            assertThat(output("kv", "get", "mine", "--level", "causal", "--session", file))
                    .isEqualTo("v" + i + "\n");
        }
        String token = Files.readString(folder.resolve("session"));
        assertThat(token).matches("[A-Za-z0-9_-]{20,}\\n");

        Path bad = file("bad-session", token.substring(3));
        assertThat(run("kv", "get", "mine", "--session", bad.toString()))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString())
                .contains("CAP-1405", "session token", "delete " + bad)
                .hasLineCount(1);
        assertThat(bad).hasContent(token.substring(3));
    }

    @Test
    void anAvailableLevelUsesNoFallback() {
        output("kv", "put", "calm", "v");
        assertThat(output("kv", "get", "calm", "--fallback", "eventual", "--deadline", "20s"))
                .isEqualTo("v\n");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void importStoresEveryRowAndListsTheAcknowledged() throws IOException {
        String rows =
                IntStream.range(0, 2000)
                        .mapToObj(i -> "tab/" + i + "\tvalue " + i + "\n")
                        .collect(Collectors.joining());
        Path acked = folder.resolve("acked");
        assertThat(
                        output(
                                "kv",
                                "import",
                                file("rows.tsv", rows).toString(),
                                "--acked",
                                acked.toString()))
                .startsWith("acknowledged 2000, retried ")
                .endsWith("unknown 0\n");
        assertThat(Files.readAllLines(acked)).hasSize(2000).doesNotHaveDuplicates();
        assertThat(output("kv", "scan", "--prefix", "tab/").lines().sorted())
                .containsExactlyElementsOf(rows.lines().sorted().toList());
    }

    @Test
    void ofTwoRowsWithOneKeyTheLaterStays() throws IOException {
        String rows =
                IntStream.range(0, 3000)
                        .mapToObj(i -> "twice/" + i % 1500 + "\t" + i / 1500 + "\n")
                        .collect(Collectors.joining());
        assertThat(output("kv", "import", file("twice.tsv", rows).toString()))
                .startsWith("acknowledged 3000,");
        assertThat(output("kv", "scan", "--prefix", "twice/").lines())
                .hasSize(1500)
                .allMatch(line -> line.endsWith("\t1"));
    }

    @Test
    void csvAndJsonImportAndBinaryValuesPrintAsBase64() throws IOException {
        Path csv = file("rows.csv", "csv/1,\"a,b\"\n");
        Path json =
                file(
                        "rows.jsonl",
                        "{\"key\":\"anNvbi8x\",\"value\":\"/w==\",\"encoding\":\"base64\"}\n");
        output("kv", "import", csv.toString());
        output("kv", "import", json.toString());
        assertThat(output("kv", "get", "csv/1")).isEqualTo("a,b\n");
        output("kv", "get", "json/1");
        assertThat(err.toString()).contains("not valid UTF-8", "--json");
        assertThat(output("kv", "get", "json/1", "--json"))
                .isEqualTo("{\"key\":\"anNvbi8x\",\"value\":\"/w==\",\"encoding\":\"base64\"}\n");
    }

    @Test
    void aFileWithABadLineIsRefusedBeforeItsFirstRowIsStored() throws IOException {
        Path bad = file("bad.tsv", "good/1\tx\nno tab here\ngood/2\tx\n");
        assertThat(run("kv", "import", bad.toString())).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString())
                .contains(bad + ":2: no tab; a line is KEY<TAB>VALUE", "Nothing was stored")
                .hasLineCount(1);
        assertThat(out.toString()).startsWith("acknowledged 0,");
        assertThat(run("kv", "get", "good/1")).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void theListOfAcknowledgedKeysGoesOnAndIsNeverTheImportedFile() throws IOException {
        Path rows = file("rows-1.tsv", "acked/1\tx\n");
        Path acked = file("acked-before", "old\n");
        output("kv", "import", rows.toString(), "--acked", acked.toString());
        assertThat(acked).hasContent("old\nacked/1\n");
        Path link = Files.createSymbolicLink(folder.resolve("link"), rows);
        assertThat(run("kv", "import", rows.toString(), "--acked", link.toString()))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("--acked names the file that is imported");
        assertThat(rows).hasContent("acked/1\tx\n");
    }

    @Test
    void aTableWithNamedColumnsIsImportedAndExportedAgain() throws IOException {
        String parts = "sku,name,price\na1,\"5\"\" pipe\",3.50\n";
        output("table", "create", "parts", "--shards", "1");
        String sheet = "\ufeff" + parts.replace(',', ';').replace("\n", "\r\n");
        output("kv", "import", file("p.csv", sheet).toString(), "--key", "sku", "--table", "parts");
        assertThat(output("kv", "get", "a1", "--table", "parts"))
                .isEqualTo("{\"name\":\"5\\\" pipe\",\"price\":\"3.50\"}\n");
        Path back = folder.resolve("back.csv");
        output("kv", "export", back.toString(), "--key", "sku", "--table", "parts");
        assertThat(back).hasContent(parts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"csv", "json"})
    void exportAndImportRoundTrip(String form) throws IOException {
        List<KeyValue> nasty =
                List.of(
                        new KeyValue(Bytes.utf8("{a\t\"b\",\n"), Bytes.utf8("two\r\nlines\r")),
                        new KeyValue(Bytes.utf8("wörld"), Bytes.EMPTY),
                        new KeyValue(bytes(0xff, 0, '\n'), bytes(0xc3, 0x28, '"', ',', '\r')),
                        new KeyValue(Bytes.utf8("long"), bytes(new int[100_000])));
        Path rows = folder.resolve("nasty-" + form + ".jsonl");
        try (OutputStream file = Files.newOutputStream(rows)) {
            RowWriter writer = new RowWriter(file, RowFormat.JSON);
            for (KeyValue row : nasty) writer.write(row.key(), row.value());
        }
        Path first = folder.resolve("first." + form);
        Path second = folder.resolve("second." + form);
        for (String table : List.of("from-" + form, "to-" + form))
            output("table", "create", table, "--shards", "2");
        output("kv", "import", rows.toString(), "--table", "from-" + form);
        assertThat(output("kv", "export", first.toString(), "--table", "from-" + form))
                .isEqualTo("exported 4\n");
        // The bytes of CSV could be a code page; JSON says what is base64.
        String encoding = form.equals("csv") ? "binary" : "UTF-8";
        assertThat(err.toString().contains("--encoding binary")).isEqualTo(form.equals("csv"));
        output("kv", "import", first.toString(), "--table", "to-" + form, "--encoding", encoding);
        output("kv", "export", second.toString(), "--table", "to-" + form);
        assertThat(second).hasSameBinaryContentAs(first);
        assertThat(Files.readAllBytes(second)).hasSizeGreaterThan(100_000);
    }

    private static Bytes bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) bytes[i] = (byte) values[i];
        return Bytes.wrap(bytes);
    }

    @Test
    void aFailedExportKeepsTheExistingFile() throws IOException {
        output("table", "create", "lines", "--shards", "1");
        output("kv", "put", "k", "two\nlines", "--table", "lines");
        Path kept = file("kept.tsv", "old");
        assertThat(run("kv", "export", kept.toString(), "--table", "lines"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("{\"key\":\"k\"}", "--format csv").hasLineCount(1);
        assertThat(kept).hasContent("old");
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files).noneMatch(path -> path.toString().endsWith(".part"));
        }
    }

    @Test
    void anUnwritablePathGivesTheReason() {
        String file = folder.resolve("nowhere").resolve("rows.csv").toString();
        assertThat(run("kv", "export", file)).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).endsWith(file + ": there is no such file or folder\n");
    }

    @Test
    void aRateLimitedImportReportsLatencies() throws IOException {
        String rows =
                IntStream.range(0, 200)
                        .mapToObj(i -> "paced/" + i + "\tx\n")
                        .collect(Collectors.joining());
        long begun = System.nanoTime();
        String printed = output("kv", "import", file("p.tsv", rows).toString(), "--rate", "200");
        // The last row is due 199/200 of a second after the first.
        assertThat(System.nanoTime() - begun).isGreaterThan(995_000_000L);
        assertThat(printed).startsWith("latency from when due: p50 ").contains("acknowledged 200,");
        assertThat(run("kv", "import", "-", "--rate", "0")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("--rate takes 1 to 1000000");
    }

    @Test
    void anUnknownTableIsRefusedByName() {
        assertThat(run("kv", "get", "k", "--table", "nowhere")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString())
                .contains("CAP-1301", "nowhere", "capstan table create")
                .hasLineCount(1);
        assertThat(run("kv", "get", "k", "--table", "dmo")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("did you mean demo?");
    }

    @Test
    void repliesOptionIsRefusedOnARaftTable() {
        assertThat(run("kv", "put", "k", "v", "--replies", "all")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("CAP-1202", "table demo", "replication=quorum");
    }

    @Test
    void tablesAreListedAndDuplicatesRefused() {
        assertThat(output("table", "list")).contains("demo  ", "replication=raft", "shards=3");
        assertThat(output("table", "list", "--json")).contains("\"table\":\"demo\"");
        assertThat(run("table", "create", "demo")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("CAP-1302", "'demo'");
    }

    @Test
    void aLeaderlessShardIsHealthy() {
        output(
                "table",
                "create",
                "equals",
                "--replication",
                "quorum",
                "--conflict",
                "lww",
                "--shards",
                "1");
        // The figures are unknown until a replica has started.
        eventually(this::assertFiguresOfLeaderlessShard);
    }

    private void assertFiguresOfLeaderlessShard() {
        assertThat(output("shard", "list", "equals").lines().toList().getLast())
                .matches("s\\d+ +equals +\\.\\. +- +1 +n\\d n\\d n\\d +\\S+B +[\\d.]+ +[\\d.]+");
        assertThat(output("top", "--limit", "1000")).containsPattern("(?m)^equals +1 +\\S+B ");
    }

    @Test
    void balanceShowsTheSharesAndWhyNothingMovesWhileItIsPaused() {
        assertThat(output("balance", "pause")).contains("balancing = off");
        assertThat(output("balance", "--explain"))
                .containsPattern("(?m)^n2 +(ready|starting) +\\d+ ")
                .contains("balancing is paused; to continue, run: capstan balance resume");
        output("balance", "resume");
        assertThat(output("balance", "--json")).startsWith("{\"balancing\":true,");
    }

    @Test
    void statusShowsNodesTablesAndShardsWithTheirLeaders() {
        // The tables that other tests have just created may still elect their leaders.
        eventually(this::assertStatusOfHealthyCluster);
    }

    private void assertStatusOfHealthyCluster() {
        List<String> lines = output("status").lines().toList();
        assertThat(lines).anyMatch(l -> l.matches("n1 +127\\.0\\.0\\.1:\\d+ +\\d+ +\\d+ +alive"));
        assertThat(lines).anyMatch(l -> l.matches("demo +raft +3 +3 +linearizable"));
        assertThat(lines).anyMatch(l -> l.matches("s1 +system +n[123] +\\d+ +n1:\\d+ n2.*"));
        assertThat(output("status", "--json")).contains("\"node\":\"n1\"", "\"shard\":1");
    }
}
