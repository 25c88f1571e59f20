package io.capstan.acceptance.start;

import static io.capstan.acceptance.start.EmbeddingProgram.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.acceptance.Retries;
import io.capstan.embedded.EmbeddedCluster;
import io.capstan.junit.TestCluster;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Starts clusters in this JVM, by URLs and by code.
@Tag("slow")
class EmbeddedClusterIT {
    private static final String PREFIX = "jdbc:postgresql:app?socketFactory=io.capstan.embedded.";

    @TempDir Path folder;

    private String durable(Path data) {
        return PREFIX + "Durable&folder=" + data;
    }

    @Test
    void connectionsThatComeAtOnceShareOneNodeWhateverTheyCallItsFolder() throws Exception {
        Path link = Files.createSymbolicLink(folder.resolve("link"), folder);
        List<String> urls =
                Stream.of(folder.resolve("data"), link.resolve("data"), folder.resolve("./data/"))
                        .map(this::durable)
                        .toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<String> done :
                    threads.invokeAll(
                            IntStream.range(0, 6)
                                    .<Callable<String>>mapToObj(i ->
                                            () ->
                                                    answer(
                                                            urls.get(i % 3),
                                                            "CREATE TABLE t" + i + " ()"))
                                    .toList())) done.get();
        }
        EmbeddedCluster.forUrl(urls.getLast()).close();
        try (var _ = EmbeddedCluster.builder().folder(link.resolve("data")).start()) {
            assertThat(
                            answer(
                                    urls.getFirst(),
                                    "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"))
                    .isEqualTo("6");
            assertThatThrownBy(() -> answer(urls.getFirst() + "&nodes=3", ""))
                    .hasMessageContaining("not with nodes=3");
        }
        assertThatThrownBy(() -> answer(urls.getFirst() + "&nodes=3", ""))
                .hasMessageContaining("has one node, not 3");
    }

    @Test
    void aUrlChoosesItsNodeInAClusterWithFaultsThatLeavesNoThreadOrPort() throws Exception {
        String any = durable(folder) + "&regions=3";
        String asia = any.replace(":app", "://asia/app");
        List<Thread> before = List.copyOf(Thread.getAllStackTraces().keySet());
        EmbeddedCluster cluster = EmbeddedCluster.forUrl(any);
        try (cluster) {
            answer(any, "CREATE TABLE t (id int PRIMARY KEY)");
            cluster.stop("n1");
            assertThatThrownBy(() -> answer(any.replace(":app", "://n1/app"), ""))
                    .hasMessageContaining("refused by [n1]");
            cluster.heal();
            cluster.cut("asia");
            assertThatThrownBy(() ->
                            answer(asia, "SET statement_timeout = '2s'; INSERT INTO t VALUES (3)"))
                    .isInstanceOf(SQLException.class);
            cluster.heal();
            answer(asia, "INSERT INTO t VALUES (1)");
            assertThat(answer(any, "SELECT count(*) > 0 FROM pg_stat_activity")).isEqualTo("t");
            cluster.pause("n2");
        }
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !before.contains(thread))
                .noneMatch(thread -> thread.getName().matches("(capstan|HttpClient|global).*"));
        for (int port :
                List.of(
                                cluster.nodes().getFirst().sqlAddress(),
                                cluster.nodes().getLast().address())
                        .stream()
                        .map(address -> URI.create("//" + address).getPort())
                        .toList()) new ServerSocket(port).close();
        try (var _ = EmbeddedCluster.forUrl(any)) {
            assertThat(answer(asia, "SELECT min(id) FROM t")).isEqualTo("1");
        }
    }

    @Test
    void healingWaitsForTheReplay() throws SQLException {
        try (var cluster = EmbeddedCluster.builder().nodes(3).start()) {
            String side = cluster.node("n1").jdbcUrl();
            answer(side, "CREATE TABLE t (id int)");
            answer(side, "ALTER DATABASE capstan SET capstan.on_partition = 'continue'");
            answer(side, "SELECT pg_sleep(2)");
            cluster.cut("n1");
            Retries.within(
                    60,
                    () ->
                            assertThatCode(() ->
                                            assertThat(
                                                            answer(
                                                                    side,
                                                                    "SELECT capstan_is_tentative()"))
                                                    .isEqualTo("t"))
                                    .doesNotThrowAnyException());
            answer(side, "INSERT INTO t VALUES (1)");
            cluster.heal();

            assertThat(answer(cluster.node("n2").jdbcUrl(), "SELECT count(*) FROM t"))
                    .isEqualTo("1");
        }
    }

    @Test
    void aStatementCanBeCancelled() throws SQLException {
        try (var _ = EmbeddedCluster.forUrl(PREFIX + "Temporary");
                Connection connection = DriverManager.getConnection(PREFIX + "Temporary");
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(1);
            assertThatThrownBy(() -> statement.execute("SELECT pg_sleep(100)"))
                    .hasMessageContaining("canceling");
            assertThatThrownBy(() ->
                            answer(PREFIX.replace(":app", "://db.example/app") + "Temporary", ""))
                    .hasMessageContaining("no node or region 'db.example'");
        }
    }

    @Test
    void aNodeThatFailsSaysSoToItsOwnerAndToConnections() throws Exception {
        String url = durable(folder);
        try (EmbeddedCluster cluster = EmbeddedCluster.forUrl(url)) {
            answer(url, "CREATE TABLE t (v text)");
            // The node notices this when its log needs a new file.
            Files.move(folder.resolve("log"), folder.resolve("lost"));
            Files.createFile(folder.resolve("log"));
            Retries.eventually(() ->
                    assertThatThrownBy(() ->
                                    answer(
                                            url,
                                            "INSERT INTO t SELECT (SELECT string_agg(md5(random()::text), '') FROM generate_series(1, 20000)) FROM generate_series(1, 30)"))
                            .hasMessageContaining("a node has failed"));
            assertThat(cluster.failure().orElseThrow())
                    .hasMessageContaining(folder.resolve("log").toString());
        }
    }

    @Test
    void aFolderThatHasLostItsLogIsNotTakenForANewOne() throws IOException {
        EmbeddedCluster.builder().folder(folder).start().close();
        Files.move(folder.resolve("log"), folder.resolve("lost"));
        assertThatThrownBy(() -> answer(durable(folder), ""))
                .hasMessageContaining("log/ is missing");
    }

    @Test
    void aCopyOfAnOpenFolderSaysWhyItDoesNotStart() throws Exception {
        Path original = folder.resolve("original");
        Path copy = folder.resolve("copy");
        answer(durable(original).replace(":app", "://n1/app"), "CREATE TABLE t ()");
        try (var _ = EmbeddedCluster.forUrl(durable(original))) {
            // A file may vanish meanwhile.
            new ProcessBuilder("cp", "-R", original.toString(), copy.toString()).start().waitFor();
            assertThatThrownBy(() -> answer(durable(copy), ""))
                    .hasMessageContaining("from a copy of the same data folder");
        }
    }

    @Test
    void theFilesOfAUserAreNotTakenForAStore() throws IOException {
        Files.writeString(
                Files.createDirectory(folder.resolve("store")).resolve("000001.log"), "mine");
        assertThatThrownBy(() -> answer(durable(folder), ""))
                .hasMessageContaining("is not Capstan's");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Durable&foldr=data | must say where the data is kept
                    Temporary&folder=data | takes no folder
                    Temporary&nodes=three | nodes must be a whole number, not 'three'
                    Temporary&nodes=10 | nodes must be 1 to 9, not 10
                    Temporary&nodes=2&regions=3 | nodes must be 3 to 9, not 2
                    Temporary&basePort=80 | basePort must be 1024 to
                    Durable&folder=/dev/null/data | /dev/null
                    """)
    void aWrongUrlIsRefusedWithItsCause(String end, String cause) {
        assertThatThrownBy(() -> answer(PREFIX + end, ""))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void withoutACommandATestClusterHasWhatADemoHas() throws SQLException {
        try (TestCluster cluster =
                TestCluster.builder()
                        .command()
                        .nodes(1)
                        .options("--job-hosts", "127.0.0.1")
                        .start()) {
            assertThat(answer(cluster.jdbcUrl(), "SELECT count(*) FROM demo, carts"))
                    .isEqualTo("0");
            assertThat(
                            answer(
                                    cluster.jdbcUrl(),
                                    "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"))
                    .isEqualTo("0");
            assertThat(cluster.node("n1").redisAddress()).startsWith("127.0.0.1:");
        }
        assertThatThrownBy(TestCluster.builder().command().options("--sample")::start)
                .hasMessageContaining("--sample needs the capstan command");
    }
}
