package io.capstan.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.OtherPrograms;
import io.capstan.acceptance.RepositoryRoot;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.CapstanClient;
import io.capstan.console.lab.SampleTables;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.consistency.ParseResult;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.local.LocalCluster;
import io.capstan.server.local.LocalPorts;
import io.capstan.server.local.LocalRegions;
import io.capstan.verify.live.NodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the manual's SQL blocks, and the first shell block of every page under `docs/use`, on a
/// cluster of five nodes. [ClientPageIT] runs the pages that begin with Java.
@Tag("slow")
class ExamplesIT {
    private static final Path ROOT = RepositoryRoot.path();
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\\n(.*?)^ *```$");
    private static final Pattern SHOWN_ERROR = Pattern.compile("(?m)^ERROR \\w{5}:.*");

    /// The tables that pages speak of without creating them. A page's own hide them.
    private static final String GIVEN =
            """
            CREATE SCHEMA given;
            SET search_path = given;
            CREATE TABLE orders (id int PRIMARY KEY, city text, total int, status text, created date);
            CREATE INDEX orders_by_city ON orders (city);
            INSERT INTO orders SELECT generate_series(1, 6);
            CREATE TABLE accounts (id int PRIMARY KEY, email text, balance numeric);
            CREATE TABLE jobs (id int PRIMARY KEY, task text);
            CREATE TABLE items (id int);
            CREATE TABLE invoices (id int);
            CREATE TABLE buyer (id int PRIMARY KEY, name text);
            CREATE TABLE sale (buyer_id int, total int);
            SET search_path = public, given;
            """;

    private record Block(String language, String text) {}

    private record Ran(int code, String errors) {}

    @TempDir static Path folder;
    private static LocalCluster cluster;
    private static final List<Process> SERVICES = new ArrayList<>();

    @BeforeAll
    static void startTheCluster() throws IOException {
        var hosts =
                (ParseResult.Value<AllowedHosts>)
                        AllowedHosts.parse("127.0.0.1:7601,127.0.0.1:7602,127.0.0.1:7603");
        cluster =
                LocalCluster.start(
                        new LocalCluster.Plan(folder.resolve("data"), 5, OptionalInt.of(0), false)
                                .withSagaHosts(hosts.value()),
                        Optional.empty(),
                        new LocalRegions(2));
        cluster.nodes().forEach(node -> node.setLastingLinkRules(List.of()));
        try (CapstanClient client =
                CapstanClient.builder()
                        .contact(cluster.entries().getFirst().address())
                        .deadline(Duration.ofMinutes(1))
                        .build()) {
            new SampleTables(client, 3).createAndAwait();
        }
        succeed("sql", "-c", "CREATE DATABASE shop; CREATE ROLE reports");
        Files.writeString(folder.resolve("rows.tsv"), "salt\ttwo\n");
        Files.writeString(folder.resolve("schema.sql"), "CREATE TABLE city (name text);");
    }

    @AfterAll
    static void stopTheCluster() {
        SERVICES.forEach(Process::destroy);
        cluster.close();
    }

    @TestFactory
    Stream<DynamicTest> theSqlOfEveryPageRuns() throws IOException {
        return DocsTest.pages()
                .filter(page -> !blocks(page, "sql").isEmpty())
                .map(page ->
                        DynamicTest.dynamicTest(
                                ROOT.relativize(page).toString(), () -> runSql(page)));
    }

    /// `postgres-migrate.sh` and `sink-kafka.sh` start the systems that two of the pages need, and
    /// `spring-boot.sh` installs the embedded nodes. `ReplicationIT` goes back to PostgreSQL.
    @TestFactory
    Stream<DynamicTest> theFirstCommandsOfEveryPageOnUseRun() throws IOException {
        return DocsTest.pages()
                .filter(page ->
                        page.startsWith(ROOT.resolve("docs/use"))
                                && Stream.of(
                                                "back-to-postgres.md",
                                                "client.md",
                                                "embedded.md",
                                                "from-postgres.md",
                                                "sinks.md")
                                        .noneMatch(page::endsWith))
                .filter(page ->
                        blocks(page, "sh|sql|java").stream()
                                .limit(1)
                                .anyMatch(first -> first.language().equals("sh")))
                .map(page ->
                        DynamicTest.dynamicTest(
                                ROOT.relativize(page).toString(),
                                () -> runCommands(blocks(page, "sh").getFirst().text())));
    }

    /// These pages start a node, and go on with a client of another project.
    @Tag("deep")
    @ParameterizedTest
    @CsvSource({
        "dynamodb, aws --version",
        "etcd, etcdctl version",
        "redis, redis-cli --version",
        "cql, /usr/bin/python3 -c 'import cassandra'"
    })
    void theClientOfAGatewayRuns(String page, String probe) throws Exception {
        OtherPrograms.require(probe, new ProcessBuilder("sh", "-c", probe).start().waitFor() == 0);
        List<Block> all = blocks(ROOT.resolve("docs/use/" + page + ".md"), ".*");
        List<String> start = DocsTest.words(all.getFirst().text()).subList(1, 4);
        startAlone(
                start,
                address -> {
                    String text =
                            all.get(1)
                                    .text()
                                    .replace(start.getLast(), address)
                                    .replace(
                                            "[\"127.0.0.1\"]",
                                            "[\"127.0.0.1\"], port="
                                                    + address.replaceAll(".*:", ""));
                    if (page.equals("cql"))
                        runProgram("/usr/bin/python3", List.of("-c", text), false);
                    else
                        runProgram(
                                "env",
                                List.of(
                                        "ETCDCTL_ENDPOINTS=" + address,
                                        "bash",
                                        "-ec",
                                        "trap 'jobs -p | xargs -r kill' EXIT\n" + text),
                                false);
                });
    }

    private static List<Block> blocks(Path page, String languages) {
        return BLOCK.matcher(DocsTest.text(page))
                .results()
                .map(block -> new Block(block.group(1), block.group(2)))
                .filter(block -> block.language().matches(languages))
                .toList();
    }

    /// All blocks run in one session, except that a block whose error the page shows ends one.
    private static void runSql(Path page) throws IOException {
        String database =
                "page_"
                        + page.getFileName()
                                .toString()
                                .replaceAll("\\W", "_")
                                .toLowerCase(Locale.ROOT);
        succeed("sql", "-c", "CREATE DATABASE " + database);
        var script =
                new StringBuilder(
                        page.endsWith("start.md")
                                ? Files.readString(
                                        ROOT.resolve(
                                                "apps/cli/src/main/resources/io/capstan/cli/start/sample.sql"))
                                : GIVEN);
        for (Block block : blocks(page, "sql|text")) {
            Matcher error = SHOWN_ERROR.matcher(block.text());
            // From its first fault on, available-constraints.sh runs the README's block.
            if (block.language().equals("sql"))
                script.append(block.text().split("\\\\! ./capstan fault", 2)[0]);
            else if (error.lookingAt()) {
                assertThat(runScript(database, script.toString()).errors()).contains(error.group());
                script.setLength(0);
            }
        }
        Ran ran = runScript(database, script.toString());
        assertThat(ran.code()).as(ran.errors()).isZero();
    }

    /// A new database has no past, and nobody types the rows of a COPY.
    private static Ran runScript(String database, String script) throws IOException {
        String runnable =
                script.replaceFirst("(?m)^.* AS OF SYSTEM", "SELECT pg_sleep(1); $0")
                        .replaceAll("SYSTEM TIME '[^']*'", "SYSTEM TIME '-1 ms'")
                        .replace("FROM STDIN;\n", "FROM STDIN;\n\\.\n");
        return capstan(
                List.of(
                        "sql",
                        "postgresql://" + cluster.sqlAddresses().getFirst() + "/" + database,
                        "-f",
                        Files.writeString(folder.resolve("page.sql"), runnable).toString()));
    }

    private static void runCommands(String block) throws Exception {
        List<String> created = new ArrayList<>();
        try {
            for (String line : block.replaceAll("\\\\\\n\\s*", "").lines().toList()) {
                List<String> words =
                        DocsTest.words(withOwnAddresses(line.replaceFirst("\\s+(#.*|&)$", "")));
                List<String> arguments =
                        words.stream().skip(1).map(ExamplesIT::withFullPath).toList();
                if (!words.getFirst().equals("./capstan"))
                    runProgram(withFullPath(words.getFirst()), arguments, line.endsWith("&"));
                else if (line.startsWith("./capstan start")) startAlone(arguments, _ -> {});
                else if (line.contains("# fails"))
                    assertThat(capstan(arguments).code()).isNotZero();
                else if (!line.startsWith("./capstan demo"))
                    succeed(arguments.toArray(String[]::new));
                if (line.startsWith("./capstan table create")) created.add(words.get(3));
            }
        } finally {
            for (String table : created) succeed("table", "drop", table);
        }
    }

    /// Our database `shop` also stands in for that of a PostgreSQL server.
    private static String withOwnAddresses(String line) {
        return line.replaceAll(" --server \\S+", "")
                .replace("-p 7432", "-p " + cluster.sqlAddresses().getFirst().replaceAll(".*:", ""))
                .replaceAll("127.0.0.1:(743\\d|5432)", cluster.sqlAddresses().getFirst());
    }

    private static String withFullPath(String word) {
        if (word.startsWith("docs/")) return ROOT.resolve(word).toString();
        return word.matches("\\w+\\.(tsv|csv|dump|sql)") ? folder.resolve(word).toString() : word;
    }

    private static void runProgram(String program, List<String> arguments, boolean isService)
            throws Exception {
        Path output = folder.resolve("output");
        var builder =
                new ProcessBuilder(Stream.concat(Stream.of(program), arguments.stream()).toList())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        String needed = program.endsWith(".py") ? "python3" : program;
        OtherPrograms.require(
                needed,
                new ProcessBuilder("sh", "-c", "command -v " + needed).start().waitFor() == 0);
        Process process = builder.start();
        if (isService) SERVICES.add(process);
        else assertThat(process.waitFor()).as(Files.readString(output)).isZero();
    }

    private static void startAlone(List<String> arguments, ThrowingConsumer<String> withAddress)
            throws IOException {
        List<String> words = new ArrayList<>(arguments);
        words.addAll(
                List.of(
                        "--listen",
                        "127.0.0.1:0",
                        "--admin",
                        "127.0.0.1:0",
                        "--sql",
                        "127.0.0.1:0"));
        Iterator<Integer> ports = LocalPorts.free(words.size()).iterator();
        words.replaceAll(
                word -> word.startsWith("127.0.0.1:") ? "127.0.0.1:" + ports.next() : word);
        Path home = Files.createTempDirectory(folder, "alone");
        try (NodeProcess node = new NodeProcess("alone", home)) {
            node.launch(ProcessCluster.command(words).directory(home.toFile()));
            assertThat(node.readyLine())
                    .as(node.log())
                    .contains(words.get(1).substring(2) + "=" + words.get(2));
            assertThat(home.resolve("capstan-data/local")).isDirectory();
            withAddress.accept(words.get(2));
        }
    }

    private static void succeed(String... words) {
        Ran ran = capstan(List.of(words));
        assertThat(ran.code()).as("%s: %s", List.of(words), ran.errors()).isZero();
    }

    private static Ran capstan(List<String> words) {
        var errors = new StringWriter();
        List<String> whole = new ArrayList<>(words);
        if (words.stream().noneMatch(word -> word.startsWith("postgresql:") || word.equals("-h")))
            whole.addAll(
                    words.getFirst().equals("sql")
                            ? List.of("postgresql://" + cluster.sqlAddresses().getFirst())
                            : List.of(
                                    "--server",
                                    String.join(
                                            ",",
                                            cluster.entries().stream()
                                                    .map(NodeEntry::address)
                                                    .toList())));
        InputStream before = System.in;
        System.setIn(InputStream.nullInputStream());
        int code =
                Capstan.run(
                        new Terminal(
                                new PrintWriter(new StringWriter()),
                                new PrintWriter(errors, true),
                                false),
                        whole.toArray(String[]::new));
        System.setIn(before);
        return new Ran(code, errors.toString());
    }
}
