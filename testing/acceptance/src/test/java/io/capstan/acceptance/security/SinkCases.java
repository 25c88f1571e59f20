package io.capstan.acceptance.security;

import static io.capstan.acceptance.Retries.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.job.StandingJobs;
import io.capstan.core.Bytes;
import io.capstan.core.access.RoleChange;
import io.capstan.core.catalog.StandingJob;
import io.capstan.server.sink.SinkConnection;
import io.capstan.sqlstore.sink.SinkDefinition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/// Who may have a sink, and what it may deliver to a webhook of the test.
abstract class SinkCases {
    private final SecureCluster cluster;
    private final Queue<String> received = new ConcurrentLinkedQueue<>();

    SinkCases(SecureCluster cluster) {
        this.cluster = cluster;
    }

    private void sql(String statements) {
        var result =
                SecureCluster.capstan(
                        "sql " + cluster.sqlUrl(),
                        "--certs",
                        cluster.certs.toString(),
                        "-c",
                        statements);
        assertThat(result.code()).as(result.text()).isZero();
    }

    private static void create(
            CapstanClient client, String address, String database, String table) {
        var to = new SinkConnection(address, "", "", "", "", "", "");
        var sink =
                new SinkDefinition(
                        to.toString(),
                        database,
                        new TreeMap<>(Map.of(table, 0L)),
                        "s",
                        true,
                        Duration.ZERO,
                        Duration.ofHours(1),
                        false);
        new StandingJobs(client)
                .create(
                        "sink",
                        table,
                        SinkDefinition.CODEC.encode(sink),
                        SinkConnection.CODEC.encode(to));
    }

    @Test
    void aSinkDeliversOnlyWhileItsOwnerMayRead() throws IOException {
        HttpServer hook =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        hook.createContext(
                "/",
                exchange -> {
                    received.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        hook.start();
        String address = "http://localhost:" + hook.getAddress().getPort() + "/token";
        try (CapstanClient owner = cluster.client(cluster.user("shipper"));
                CapstanClient other = cluster.client(cluster.user("onlooker"))) {
            sql(
                    "create table shipped (v text primary key); insert into shipped values ('first'); grant select on shipped to shipper");
            assertThatThrownBy(() -> create(other, address, "capstan", "shipped"))
                    .hasMessageContaining("CAP-1903");
            assertThatThrownBy(() -> create(owner, address, "", "orders"))
                    .hasMessageContaining("CAP-1903");
            eventually(() ->
                    assertThatCode(() -> create(owner, address, "capstan", "shipped"))
                            .doesNotThrowAnyException());
            eventually(() -> assertThat(received.toString()).contains("\"key\":{\"v\":\"first\"}"));
            isHiddenFrom(other);

            sql("alter table shipped enable row level security");
            eventually(() ->
                    assertThat(cluster.run("sink show shipped").text())
                            .contains("blocked", "row-level security")
                            .doesNotContain("token"));
            sql(
                    "insert into shipped values ('second'); alter table shipped disable row level security");
            eventually(() ->
                    assertThat(cluster.run("sink show shipped").text()).contains("ever since"));
            assertThat(received.toString()).doesNotContain("second");
            sql("grant pg_read_all_history to shipper");
            eventually(() -> assertThat(received.toString()).contains("second"));
            passesToNoLaterUserOfTheName();
            new StandingJobs(cluster.root).drop("sink", "shipped");
            cluster.awaitAudit("done: drop sink shipped");
        } finally {
            hook.stop(0);
        }
    }

    private void passesToNoLaterUserOfTheName() {
        cluster.root.changeRoles(List.of(new RoleChange.Drop("shipper", false)));
        eventually(() ->
                assertThat(cluster.run("sink show shipped").text()).contains("no longer a user"));
        assertThatThrownBy(() -> cluster.user("shipper"))
                .hasMessageContaining("sink shipped belongs to an earlier user");
        sql("insert into shipped values ('third')");
        assertThat(cluster.run("sink take-over shipped").code()).isZero();
        eventually(() -> assertThat(received.toString()).contains("third"));
        cluster.user("shipper");
    }

    private static void isHiddenFrom(CapstanClient other) {
        Bytes row = StandingJob.key("sink", "shipped");
        assertThat(new StandingJobs(other).list("sink")).isEmpty();
        assertThatThrownBy(() -> new StandingJobs(other).pause("sink", "shipped"))
                .hasMessageContaining("you have no sink");
        assertThatThrownBy(() -> new StandingJobs(other).takeOver("sink", "shipped"))
                .hasMessageContaining("you have no sink");
        assertThatThrownBy(() -> other.systemTable().get(row)).hasMessageContaining("CAP-1903");
        assertThatThrownBy(() -> other.systemTable().delete(row)).hasMessageContaining("CAP-1903");
    }
}
