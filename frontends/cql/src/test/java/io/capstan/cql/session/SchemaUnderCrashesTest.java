package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.cql.CqlGateway;
import io.capstan.cql.protocol.Frame;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.serving.cluster.ClusterView;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Nodes crash in the middle of their changes of the schema, while another client writes.
/// `-Dcapstan.seeds=N` runs more seeds.
@Tag("slow")
class SchemaUnderCrashesTest {
    private static final int ROUNDS = 8;

    private final GatewayCluster cluster =
            new GatewayCluster(
                    3,
                    GatewayKind.CQL,
                    CqlGateway::new,
                    world ->
                            world.runShardProgramsWith(
                                    CqlGateway.register(ShardPrograms.BUILT_IN)));

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("capstan.seeds", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nodesAgreeEveryTableWorksAndTheIndexHasEveryAcknowledgedRow(int seed) {
        var random = new SplittableRandom(seed);
        new TestClient(cluster, 1)
                .run(
                        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
                        "CREATE TABLE k.t (p int PRIMARY KEY, v int)");
        var acknowledged = new ArrayList<String>();
        for (int round = 0; round < ROUNDS; round++) {
            int victim = random.nextInt(1, 4);
            var writer = new TestClient(cluster, victim % 3 + 1);
            new TestClient(cluster, victim)
                    .socket.send(
                            TestClient.frame(1, Frame.QUERY, TestClient.query(anyChange(random))));
            cluster.runFor(Duration.ofNanos(random.nextLong(1L << random.nextInt(20, 29))));
            cluster.world().node(victim).crash(FaultKind.CRASH, 0, Duration.ofSeconds(1).toNanos());
            writer.socket.send(
                    TestClient.frame(
                            1,
                            Frame.QUERY,
                            TestClient.query("INSERT INTO k.t (p, v) VALUES (" + round + ", 7)")));
            if (writer.receive().opcode() == Frame.RESULT) acknowledged.add("{p: " + round + "}");
            cluster.runUntil(() -> cluster.gateways().serving().size() == 3);
        }
        cluster.runFor(Duration.ofSeconds(5));
        new TestClient(cluster, 1).run("CREATE INDEX IF NOT EXISTS i ON k.t (v)");
        cluster.runFor(Duration.ofSeconds(10));

        var versions = new TreeSet<String>();
        for (int place = 1; place <= 3; place++) {
            var client = new TestClient(cluster, place);
            versions.addAll(client.select("schema_version FROM system.local"));
            assertThat(client.select("index_name FROM system.\"IndexInfo\""))
                    .containsExactly("{index_name: i}");
            assertThat(client.select("p FROM k.t WHERE v = 7"))
                    .isNotEmpty()
                    .containsAll(acknowledged);
            for (String row :
                    client.select(
                            "table_name AS n FROM system_schema.tables WHERE keyspace_name = 'k'")) {
                client.run(
                        "DELETE FROM k."
                                + row.substring("{n: ".length(), row.length() - 1)
                                + " WHERE p = -1");
            }
        }
        assertThat(versions).hasSize(1);
    }

    @Test
    void theStorageOfATableThatWasNeverDefinedIsDropped() {
        new TestClient(cluster, 1)
                .run(
                        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
                        "CREATE TABLE k.t (p int PRIMARY KEY)");
        ClusterView view = cluster.gateways().node(2).view();
        ClusterView victim = cluster.gateways().node(3).view();
        new TestClient(cluster, 3)
                .socket.send(
                        TestClient.frame(
                                1,
                                Frame.QUERY,
                                TestClient.query("CREATE TABLE k.u (p int PRIMARY KEY)")));
        cluster.runUntil(
                () -> Stream.of(view, victim).anyMatch(its -> !its.tables("cql.k.u.").isEmpty()));
        cluster.world().node(3).crash(FaultKind.CRASH, 0, Duration.ofSeconds(1).toNanos());
        cluster.runFor(Duration.ofSeconds(80));
        assertThat(
                        new TestClient(cluster, 1)
                                .select(
                                        "table_name FROM system_schema.tables WHERE keyspace_name = 'k'"))
                .containsExactly("{table_name: t}");
        assertThat(view.tables("cql.")).singleElement().matches(t -> t.name().contains(".t."));
    }

    @Test
    void aStorageThatIsGoneAlreadyDoesNotHoldUpLaterDrops() {
        var client = new TestClient(cluster, 1);
        client.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
                "CREATE TABLE k.t (p int PRIMARY KEY)",
                "CREATE TABLE k.u (p int PRIMARY KEY)");
        ClusterView view = cluster.gateways().node(1).view();
        cluster.gateways().node(1).cluster().dropTable(view.tables("cql.k.t.").getFirst());
        cluster.runUntil(() -> view.tables("cql.k.t.").isEmpty());

        client.run("DROP TABLE k.t", "DROP TABLE k.u");

        cluster.runFor(Duration.ofSeconds(15));
        assertThat(view.tables("cql.")).isEmpty();
    }

    private static String anyChange(SplittableRandom random) {
        return switch (random.nextInt(7)) {
            case 0, 1 -> "CREATE INDEX i ON k.t (v)";
            case 2 -> "DROP INDEX k.i";
            case 3, 4 -> "CREATE TABLE k.u (p int PRIMARY KEY)";
            case 5 -> "TRUNCATE k.u";
            default -> "DROP TABLE k.u";
        };
    }
}
