package io.capstan.acceptance.start;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.acceptance.Retries;
import io.capstan.acceptance.Unchecked;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.ProcessTest;
import io.capstan.acceptance.process.SqlLogin;
import io.capstan.embedded.Durable;
import io.capstan.embedded.EmbeddedCluster;
import io.capstan.embedded.Temporary;
import io.capstan.verify.live.NodeProcess;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.ds.PGSimpleDataSource;

/// Runs [EmbeddingProgram] in JVMs that have no options for Capstan. After a whole build, their
/// class path has the packed jar instead of the modules.
@ProcessTest
@Timeout(600)
class EmbeddedProcessIT {
    private static final String TEMPORARY =
            "jdbc:postgresql:app?socketFactory=" + Temporary.class.getName();

    private ProcessCluster cluster;
    private Path temporaryFiles;
    private String durable;

    @BeforeEach
    void chooseFolders(ProcessCluster given) throws IOException {
        cluster = given;
        temporaryFiles = Files.createDirectory(cluster.folder().resolve("tmp"));
        durable =
                "jdbc:postgresql:app?socketFactory="
                        + Durable.class.getName()
                        + "&folder="
                        + cluster.folder().resolve("data");
    }

    @Test
    void theDriversOwnDataSourceReachesTheClusterOfItsArgument() throws SQLException {
        var source = new PGSimpleDataSource();
        source.setUrl(durable.replace("&folder=", "&socketFactoryArg=basePort=0;folder="));
        try (var _ = EmbeddedCluster.forUrl(durable);
                var connection = source.getConnection();
                var statement = connection.createStatement()) {
            statement.execute("CREATE TABLE kept AS SELECT 7 AS n");
            assertThat(EmbeddingProgram.answer(durable, "TABLE kept")).isEqualTo("7");
        }
    }

    @Test
    void theDriversOwnDataSourceIsRefusedIfItMayHaveDroppedTheSettings() throws SQLException {
        String url = "jdbc:postgresql:app?socketFactory=" + Temporary.class.getName();
        var source = new PGSimpleDataSource();
        source.setUrl(url + "&regions=1");
        try (var _ = EmbeddedCluster.forUrl(url + "&regions=1")) {
            assertThatThrownBy(source::getConnection).hasMessageContaining("socketFactoryArg");
            source.setUrl(url + "&socketFactoryArg=regions=1");
            try (var connection = source.getConnection()) {
                assertThat(connection.isValid(60)).isTrue();
            }
        }
    }

    @Test
    void aPoolIsRefusedIfTheDriversDataSourceHasStartedAnotherCluster() throws SQLException {
        String url = "jdbc:postgresql:app?socketFactory=" + Temporary.class.getName();
        var source = new PGSimpleDataSource();
        source.setUrl(url + "&regions=1");
        try (var _ = EmbeddedCluster.forUrl(url);
                var _ = source.getConnection()) {
            assertThatThrownBy(() -> DriverManager.getConnection(url + "&regions=1").close())
                    .hasMessageContaining("socketFactoryArg");
        }
    }

    @Test
    void everyAcknowledgedCommitSurvivesAKillAndAnotherProcessIsRefusedUntilThen()
            throws Exception {
        Process writer = launch("write", durable);
        BufferedReader acknowledged = writer.inputReader(UTF_8);
        assertThat(acknowledged.readLine()).as(this::errors).isEqualTo("1");
        assertThatThrownBy(() -> EmbeddingProgram.answer(durable, "SELECT 1"))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("in use by another process");
        assertThat(acknowledged.readLine()).isEqualTo("2");
        writer.toHandle().destroyForcibly();
        long last = 2 + acknowledged.lines().count();
        writer.waitFor();
        try (var _ = EmbeddedCluster.forUrl(durable)) {
            assertThat(
                            EmbeddingProgram.answer(
                                    durable, "SELECT count(*) FROM numbers WHERE n <= " + last))
                    .isEqualTo(Long.toString(last));
        }
    }

    @Test
    void aProgramThatReadsItsOwnFolderKeepsItLocked() throws Exception {
        try (var _ = EmbeddedCluster.forUrl(durable)) {
            for (String lock : List.of("data/LOCK", "data/store/LOCK"))
                assertThat(Files.readAllBytes(cluster.folder().resolve(lock))).isEmpty();
            assertThat(outputOf(launch("SELECT 1", durable), 1)).isEmpty();
            assertThat(errors()).contains("in use by another process");
        }
    }

    /// Chance decides which threads the full heap hits.
    @Tag("deep")
    @Test
    void afterAFullHeapTheNodeServesOrSaysWhyNotAndCloseDoesNotHang() throws Exception {
        List<String> answers = outputOf(launch("fill", durable), 0);
        assertThat(answers.getFirst()).matches("7|.*a node has failed: .*");
        assertThat(answers.getLast()).matches("7|the nodes still run after .*");
    }

    @Test
    void fiftyNodesInARowLeaveNothingBehind() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self/statm")), "needs Linux");
        List<String> rounds = outputOf(launch("reopen", TEMPORARY, "50"), 0);
        assertThat(rounds).hasSize(50).allMatch(round -> round.endsWith(" []"));
        List<Integer> allowedRise = List.of(4, 2, 8, 100);
        for (int figure = 0; figure < allowedRise.size(); figure++)
            assertThat(
                            least(rounds.subList(45, 50), figure)
                                    - least(rounds.subList(10, 15), figure))
                    .as("figure %s of %s", figure, rounds)
                    .isLessThanOrEqualTo(allowedRise.get(figure));
        assertThat(temporaryFiles).isEmptyDirectory();
    }

    private static int least(List<String> rounds, int figure) {
        return rounds.stream()
                .mapToInt(round -> Integer.parseInt(round.split(" ", -1)[figure]))
                .min()
                .orElseThrow();
    }

    @Test
    void theHostKeepsItsCacheOfNamesAndItsWordToSystemd() throws Exception {
        try (var systemd = new NotificationListener(notifySocket())) {
            List<String> times = outputOf(launch("names", TEMPORARY), 0);
            assertThat(times).hasSize(2).containsOnly(times.getFirst());
            assertThat(systemd.messages()).isEmpty();
        }
    }

    private String notifySocket() {
        return cluster.folder().resolve("notify").toString();
    }

    @Test
    void theHostKeepsItsLoggingItsHooksAndItsExitCode() throws Exception {
        assertThat(outputOf(launch("exit", TEMPORARY), 3)).containsExactly("true", "7");
        assertThat(errors().lines())
                .allMatch(line ->
                        line.isEmpty()
                                || line.matches(
                                        "WARNING: .*(estricted|native-access|has been called).*"));
        assertThat(temporaryFiles).isEmptyDirectory();
    }

    @Test
    void theFolderOfAProgramOpensWithStartAndGrowsIntoACluster() throws Exception {
        String create =
                "CREATE TABLE t AS SELECT to_tsvector('german', 'H\u00e4user') AS v, 'a' < 'B' COLLATE \"en-x-icu\" AS b";
        assertThat(outputOf(launch(create, durable), 0)).containsExactly("");
        String first = "127.0.0.1:" + cluster.sparePort(1);
        NodeProcess started = cluster.spawn("start", "--data", "data", "--listen", first);
        started.awaitReady();
        for (int number = 2; number <= 3; number++)
            cluster.node(number).start("--join", first).awaitReady();
        SqlLogin sql = cluster.node(3).sql().in("app");
        assertThat(sql.number("SELECT count(*) FROM t WHERE b AND v @@ 'haus'")).isEqualTo(1);
        cluster.commands().succeeds("table alter sql.app --replicas 3").contains("N=3");
        started.kill();
        Retries.eventually(() -> assertThat(sql.run("SELECT count(*) FROM t")).contains("1"));
    }

    private Process launch(String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-Xmx256m",
                                // Or a collection leaves garbage of up to a twentieth of the heap.
                                "-XX:MarkSweepDeadRatio=0",
                                "-Djava.io.tmpdir=" + temporaryFiles,
                                "-Dcapstan.ports="
                                        + System.getProperty("capstan.ports", "8400..9999"),
                                "-cp",
                                classPath(),
                                EmbeddingProgram.class.getName()));
        command.addAll(List.of(arguments));
        var builder =
                new ProcessBuilder(command)
                        .redirectError(cluster.folder().resolve("errors").toFile());
        builder.environment().keySet().removeAll(List.of("JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS"));
        builder.environment().put("NOTIFY_SOCKET", notifySocket());
        Process process = builder.start();
        cluster.closeLater(process::destroyForcibly);
        return process;
    }

    private static String classPath() throws IOException {
        String all = System.getProperty("java.class.path");
        if (System.getenv("BUILT_JARS") == null) return all;
        try (Stream<Path> built =
                Files.list(RepositoryRoot.path().resolve("apps/embedded/target"))) {
            return Stream.concat(
                            built.map(Path::toString)
                                    .filter(file ->
                                            file.matches(".*/capstan-embedded-[0-9.]+\\.jar")),
                            Stream.of(all.split(File.pathSeparator, -1))
                                    .filter(entry ->
                                            entry.matches(
                                                    ".*(/acceptance/target/test-classes|/postgresql-[^/]*jar)")))
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    private List<String> outputOf(Process process, int exitCode) throws InterruptedException {
        List<String> lines = process.inputReader(UTF_8).lines().toList();
        assertThat(process.waitFor()).as(this::errors).isEqualTo(exitCode);
        return lines;
    }

    private String errors() {
        return Unchecked.get(() -> Files.readString(cluster.folder().resolve("errors")));
    }
}
