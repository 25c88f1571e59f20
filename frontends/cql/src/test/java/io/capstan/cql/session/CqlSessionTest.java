package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.cql.CqlGateway;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.protocol.Frame;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Statements on simulated nodes. `scripts/live/cql-compared.sh` checks their details against
/// Cassandra.
class CqlSessionTest {
    private final GatewayCluster cluster =
            new GatewayCluster(
                    3,
                    GatewayKind.CQL,
                    CqlGateway::new,
                    world ->
                            world.runShardProgramsWith(
                                    CqlGateway.register(ShardPrograms.BUILT_IN)));
    private final TestClient first = new TestClient(cluster, 1);
    private final TestClient second = new TestClient(cluster, 2);

    CqlSessionTest() {
        first.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
                "CREATE TABLE k.t (p int, c int, s text static, v int, l list<int>, PRIMARY KEY (p, c)) WITH CLUSTERING ORDER BY (c DESC)");
    }

    private void fill() {
        for (int c = 1; c <= 5; c++)
            first.run(
                    "INSERT INTO k.t (p, c, v) VALUES (" + c % 2 + ", " + c + ", " + 10 * c + ")");
    }

    private static void assertFails(ErrorKind kind, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        CqlException.class,
                        error -> assertThat(error.kind()).as(error.text()).isEqualTo(kind));
    }

    @Test
    void pagesKeepOrderLimitsAndGroups() {
        fill();
        assertThat(second.select("c FROM k.t"))
                .containsExactly("{c: 5}", "{c: 3}", "{c: 1}", "{c: 4}", "{c: 2}");
        assertThat(second.select("c FROM k.t WHERE p = 1 AND c < 9 ORDER BY c ASC"))
                .containsExactly("{c: 1}", "{c: 3}", "{c: 5}");
        assertThat(second.select("c FROM k.t WHERE p IN (1, 0) PER PARTITION LIMIT 2 LIMIT 3"))
                .containsExactly("{c: 4}", "{c: 2}", "{c: 5}");
        assertThat(second.select("sum(v) AS n FROM k.t WHERE v > 10 GROUP BY p ALLOW FILTERING"))
                .containsExactly("{n: 80}", "{n: 60}");
        assertFails(ErrorKind.INVALID, () -> second.select("c FROM k.t WHERE v > 10"));
    }

    @Test
    void aConditionalBatchChangesAllOrNothing() {
        String batch =
                "BEGIN BATCH UPDATE k.t SET s = 'a' WHERE p = 1 IF s = null; UPDATE k.t SET l = [0] + l WHERE p = 1 AND c = 1 APPLY BATCH";
        first.run(
                "INSERT INTO k.t (p, c, l) VALUES (1, 1, [1, 2])",
                batch,
                batch,
                "DELETE l[1] FROM k.t WHERE p = 1 AND c = 1");
        assertThat(second.select("s, l FROM k.t")).containsExactly("{s: a, l: [0, 2]}");
    }

    @Test
    void allNodesAgreeOnTheSchemaOnceAChangeIsAnswered() {
        var listener = new TestClient(cluster, 3);
        listener.call(Frame.REGISTER, new BodyWriter().strings(List.of("SCHEMA_CHANGE")));
        second.run("ALTER TABLE k.t ADD w int");
        String version = second.select("schema_version FROM system.local").getFirst();
        assertThat(second.select("schema_version FROM system.peers_v2"))
                .containsExactly(version, version);
        BodyReader event = listener.receive().body();
        assertThat(
                        List.of(
                                event.string(),
                                event.string(),
                                event.string(),
                                event.string(),
                                event.string()))
                .containsExactly("SCHEMA_CHANGE", "UPDATED", "TABLE", "k", "t");
    }

    @Test
    void ofTwoNodesThatCreateATableOneSucceedsAndNoStorageIsLeftOver() {
        for (TestClient client : List.of(first, second))
            client.socket.send(
                    TestClient.frame(
                            1,
                            Frame.QUERY,
                            TestClient.query("CREATE TABLE k.u (p int PRIMARY KEY)")));
        assertThat(List.of(first.receive().opcode(), second.receive().opcode()))
                .containsExactlyInAnyOrder(Frame.RESULT, Frame.ERROR);
        fill();
        first.run("TRUNCATE k.t");
        assertThat(second.select("* FROM k.t")).isEmpty();
        cluster.runUntil(() -> storage().size() == 2);
        first.run("INSERT INTO k.u (p) VALUES (1)", "DROP KEYSPACE k");
        cluster.runUntil(() -> storage().isEmpty());
    }

    private List<TableEntry> storage() {
        return cluster.gateways().node(1).view().tables("cql.");
    }

    @Test
    void aDroppedColumnStaysGoneWhenItsNameIsUsedAgain() {
        first.run(
                "UPDATE k.t SET v = 1 WHERE p = 1 AND c = 1",
                "UPDATE k.t SET v = 1, s = 'a' WHERE p = 2 AND c = 1",
                "ALTER TABLE k.t DROP v",
                "ALTER TABLE k.t ADD v int");
        assertThat(second.select("p, c, s, v FROM k.t"))
                .containsExactly("{p: 2, c: null, s: a, v: null}");
    }

    @Test
    void aStatementMustBePreparedOnEachNodeAndAgainWhenItsColumnsChange() {
        Bytes id = first.prepare("SELECT * FROM k.t");
        assertFails(ErrorKind.UNPREPARED, () -> second.execute(id));
        second.run("USE k");
        assertThat(second.prepare("SELECT * FROM k.t")).isEqualTo(id);
        second.execute(id);
        first.run("ALTER TABLE k.t ADD w int");
        assertFails(ErrorKind.UNPREPARED, () -> second.execute(id));
    }

    @Test
    void whileANodeIsDownAnIndexIsNotTrustedAndTruncateIsRefused() {
        fill();
        cluster.world().node(3).crash(FaultKind.CRASH, 0, Duration.ofSeconds(20).toNanos());
        cluster.runUntil(() ->
                cluster.gateways().node(1).view().nodes().stream()
                        .anyMatch(node -> !node.isAlive()));
        first.run("CREATE INDEX i ON k.t (v)");
        cluster.runFor(Duration.ofSeconds(3));
        assertThat(first.select("index_name FROM system.\"IndexInfo\"")).isEmpty();
        assertThat(second.select("c FROM k.t WHERE v = 30")).containsExactly("{c: 3}");
        assertFails(ErrorKind.UNAVAILABLE, () -> first.run("TRUNCATE k.t"));
        cluster.runFor(Duration.ofSeconds(25));
        assertThat(first.select("index_name FROM system.\"IndexInfo\""))
                .containsExactly("{index_name: i}");
        assertThat(new TestClient(cluster, 3).select("c FROM k.t WHERE v = 30"))
                .containsExactly("{c: 3}");
    }

    @Test
    void requestsMayBeCutAnywhereAndEachIsAnsweredOnItsStream() {
        var all = new BodyWriter();
        for (int stream = 0; stream < 100; stream++)
            all.raw(
                    TestClient.frame(
                            stream,
                            Frame.QUERY,
                            TestClient.query(
                                    "UPDATE k.t SET v = 1 WHERE p = 1 AND c = " + stream)));
        for (int at = 0; at < all.length(); at += 7)
            first.socket.send(all.toBytes().slice(at, Math.min(at + 7, all.length())));
        assertThat(
                        Stream.generate(first::receive)
                                .limit(100)
                                .filter(answer -> answer.opcode() == Frame.RESULT)
                                .map(TestClient.Answer::stream)
                                .distinct())
                .hasSize(100);
    }

    @Test
    void aWrongMessageIsRefusedAndAWrongVersionEndsTheConnection() {
        assertFails(
                ErrorKind.PROTOCOL, () -> first.call(Frame.QUERY, new BodyWriter().int32(1000)));
        assertFails(ErrorKind.SYNTAX, () -> first.select("(".repeat(10_000)));
        assertFails(ErrorKind.INVALID, () -> first.run("CREATE FUNCTION f"));
        first.socket.send(Bytes.wrap(new byte[] {5, 0, 0, 0, Frame.OPTIONS, 0, 0, 0, 0}));
        BodyReader refusal = first.receive().body();
        assertThat(refusal.int32()).isEqualTo(ErrorKind.PROTOCOL.code());
        assertThat(refusal.string()).startsWith("Invalid or unsupported protocol version (5)");
        cluster.runUntil(first.socket::isClosed);
    }
}
