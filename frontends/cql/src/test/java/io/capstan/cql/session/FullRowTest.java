package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.protocol.Frame;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Four notes fill a row.
class FullRowTest {
    private static final String NOTE = "'" + "x".repeat(500_000) + "'";

    private final GatewayCluster cluster = TestClient.cluster("");
    private final TestClient client = new TestClient(cluster, 1);

    FullRowTest() {
        client.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy'}",
                "CREATE TABLE k.t (p int PRIMARY KEY, n int, notes map<int, text>)");
    }

    private static String addNote(int key, int ttl) {
        return "UPDATE k.t USING TTL " + ttl + " SET notes[" + key + "] = " + NOTE + " WHERE p = 0";
    }

    private static String batch(int key) {
        return "BEGIN BATCH "
                + addNote(key, 0)
                + "; UPDATE k.t SET n = 1 WHERE p = "
                + key
                + "; APPLY BATCH";
    }

    @Test
    @Tag("slow")
    void aLoggedBatchAndAConditionalWriteAreRefusedWithoutAnEffect() {
        for (int key = 1; key <= 4; key++) client.run(addNote(key, 0));
        for (String write : List.of(batch(5), addNote(5, 0) + " IF EXISTS"))
            assertThatThrownBy(() -> client.run(write))
                    .isInstanceOfSatisfying(
                            CqlException.class,
                            error -> assertThat(error.kind()).isEqualTo(ErrorKind.INVALID));
        cluster.runFor(Duration.ofSeconds(12));
        assertThat(client.select("p, collection_count(notes) AS c FROM k.t"))
                .containsExactly("{p: 0, c: 4}");
    }

    @Test
    void batchesThatRaceForTheLastRoomAreWholeOrAbsent() {
        for (int key = 1; key <= 3; key++) client.run(addNote(-key, 0));
        for (int key = 1; key <= 6; key++)
            client.socket.send(TestClient.frame(key, Frame.QUERY, TestClient.query(batch(key))));
        long done =
                IntStream.range(0, 6)
                        .filter(_ -> client.receive().opcode() == Frame.RESULT)
                        .count();
        cluster.runFor(Duration.ofSeconds(12));
        assertThat(done).isBetween(2L, 3L);
        assertThat(client.select("sum(n) AS n, sum(collection_count(notes)) AS c FROM k.t"))
                .containsExactly("{n: " + done + ", c: " + (3 + done) + "}");
    }

    @Test
    void expiredValuesNeverFillARow() {
        for (int key = 1; key <= 10; key++) {
            client.run(addNote(key, 1));
            cluster.runFor(Duration.ofSeconds(1));
        }
        client.run(addNote(0, 0));
        assertThat(client.select("collection_count(notes) AS c FROM k.t"))
                .containsExactly("{c: 1}");
    }
}
