package io.capstan.server.sink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.consistency.ParseResult;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.job.AllowedDestinations;
import io.capstan.sqlstore.sink.SinkDefinition;
import io.capstan.sqlstore.sink.SinkMessage;
import io.capstan.sqlstore.sink.SinkTarget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SinkTargetsTest {
    private static final List<SinkMessage> BATCH =
            List.of(new SinkMessage("s.t", SinkMessage.Kind.ROW, "{\"id\":1}", "{}"));

    private final HttpServer server;
    private final String host;
    private final List<String> requests = new CopyOnWriteArrayList<>();

    SinkTargetsTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        host = "127.0.0.1:" + server.getAddress().getPort();
        server.createContext(
                "/",
                exchange -> {
                    var headers = exchange.getRequestHeaders();
                    requests.add(
                            headers.getFirst("Capstan-Sequence")
                                    + " "
                                    + headers.getFirst("Authorization")
                                    + " "
                                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    exchange.getResponseHeaders().add("Location", "/200");
                    exchange.sendResponseHeaders(
                            Integer.parseInt(exchange.getRequestURI().getPath().substring(1)), -1);
                    exchange.close();
                });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    static SinkTarget target(String address, String secret, String allowed) {
        var to = new SinkConnection(address, "", "", secret, "", "", "");
        var sink =
                new SinkDefinition(
                        to.toString(),
                        "db",
                        new TreeMap<>(Map.of("t", 0L)),
                        "s",
                        true,
                        Duration.ZERO,
                        Duration.ofHours(1),
                        false);
        var job =
                new StandingJob(
                        "sink",
                        "s",
                        1,
                        "ann",
                        SinkDefinition.CODEC.encode(sink),
                        Bytes.EMPTY,
                        7,
                        StandingJob.Checkpoint.NONE,
                        JobNote.of(""),
                        StandingJob.Growth.NONE);
        return new SinkTargets(allowing(allowed), "c").of(job, SinkConnection.CODEC.encode(to));
    }

    static AllowedDestinations allowing(String hosts) {
        return new AllowedDestinations(
                ((ParseResult.Value<AllowedHosts>) AllowedHosts.parse(hosts)).value(), List.of());
    }

    private void post(String path) {
        try (SinkTarget hook = target("http://" + host + path, "Bearer x", host)) {
            hook.open();
            hook.send(3, BATCH);
        }
    }

    @Test
    void aWebhookGetsTheBatchWithItsSequenceAndCredentials() {
        post("/204");
        assertThat(requests)
                .containsExactly(
                        "0000000000000007-000000000003 Bearer x {\"payload\":[{\"topic\":\"s.t\",\"key\":{\"id\":1},\"value\":{}}],\"length\":1}");
    }

    @Test
    void aRedirectIsNotFollowedAndNoFailureShowsThePath() {
        assertThatThrownBy(() -> post("/307?token"))
                .isInstanceOfSatisfying(
                        SinkTarget.Failure.class,
                        failure ->
                                assertThat(failure.note())
                                        .isEqualTo(
                                                JobNote.blocked(
                                                        "http://"
                                                                + host
                                                                + " answers with status 307")));
        assertThatThrownBy(() -> post("/503")).hasMessageStartingWith("http://");
        assertThat(requests).hasSize(2);
    }

    @Test
    void anEntryForHttpAllowsNoBrokerAndNoOtherScheme() {
        assertThatThrownBy(() -> target("kafka://" + host, "", "https://" + host))
                .hasMessageContaining("jobs.hosts");
        assertThatThrownBy(() -> target("http://" + host, "", "https://" + host))
                .hasMessageContaining("jobs.hosts");
    }

    @Test
    @Tag("slow")
    void aProducerAsksBeforeItConnects() throws Exception {
        CompletableFuture<InetSocketAddress> asked = new CompletableFuture<>();
        var producer =
                GuardedProducers.create(
                                Map.of(
                                        "bootstrap.servers",
                                        host,
                                        "key.serializer",
                                        StringSerializer.class,
                                        "value.serializer",
                                        StringSerializer.class,
                                        "metric.reporters",
                                        ""),
                                address -> {
                                    asked.complete(address);
                                    return false;
                                })
                        .producer();
        try {
            assertThat(asked.get(1, TimeUnit.MINUTES)).isEqualTo(server.getAddress());
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    @Test
    void noLinkOrDotsLeadOutOfAnAllowedFolder(@TempDir Path root) throws IOException {
        Path folder = Files.createDirectory(root.toRealPath().resolve("in"));
        Files.createSymbolicLink(folder.resolve("link"), root);
        Files.createSymbolicLink(folder.resolve("dangling"), root.resolve("later"));
        var allowed = new AllowedDestinations(AllowedHosts.NONE, List.of(folder));
        assertThat(allowed.requireFolder(folder.resolve("a/b"))).isEqualTo(folder.resolve("a/b"));
        for (String path : List.of("link/x", "dangling/x", "../inner", "a/../.."))
            assertThatThrownBy(() -> allowed.requireFolder(folder.resolve(path)))
                    .hasMessageContaining("jobs.folders");
    }
}
