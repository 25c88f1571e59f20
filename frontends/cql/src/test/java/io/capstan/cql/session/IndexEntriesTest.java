package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.cql.error.CqlException;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class IndexEntriesTest {
    private final GatewayCluster cluster = TestClient.cluster("");
    private final TestClient client = new TestClient(cluster, 1);

    private void index(String... columns) {
        client.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy'}",
                "CREATE TABLE k.t (p int, c int, v int, l list<int>, m map<text, text>, PRIMARY KEY (p, c))");
        for (String column : columns) client.run("CREATE INDEX ON k.t (" + column + ")");
        cluster.runFor(Duration.ofSeconds(15));
    }

    private void update(String change) {
        client.run("UPDATE k.t " + change + " WHERE p = 1 AND c = 1");
    }

    @Test
    void aRefusedWriteDoesNotShortenTheLifeOfAnEntry() {
        index("v", "l");
        String text = "'" + "x".repeat(800_000) + "'";
        update("SET v = 1, m['a'] = " + text);
        update("USING TTL 100 SET l = [1], m['b'] = " + text);
        assertThatThrownBy(() -> update("USING TTL 2 SET v = 1, l = [1], m['c'] = " + text))
                .isInstanceOf(CqlException.class);
        cluster.runFor(Duration.ofSeconds(5));
        assertThat(client.select("p FROM k.t WHERE v = 1")).hasSize(1);
        assertThat(client.select("p FROM k.t WHERE l CONTAINS 1")).hasSize(1);
    }

    @Test
    void anElementIsFoundAfterOneWithALaterTimestampHasExpired() {
        index("l");
        update("USING TTL 2 SET l = l + [1]");
        cluster.runFor(Duration.ofSeconds(5));
        assertThat(client.select("p FROM k.t WHERE l CONTAINS 1")).isEmpty();
        update("USING TTL 2 AND TIMESTAMP 7 SET l = l + [1]");
        assertThat(client.select("p FROM k.t WHERE l CONTAINS 1")).hasSize(1);
    }

    @Test
    void overwritingAListDoesNotFillItsEntries() {
        index("c", "l");
        for (int round = 0; round < 12; round++)
            update("SET l = " + Collections.nCopies(10_000, 1));
        assertThat(client.select("p FROM k.t WHERE c = 1")).hasSize(1);
        assertThat(client.select("p FROM k.t WHERE l CONTAINS 1")).hasSize(1);
    }

    @Test
    void aFullEntryRefusesNoWrite() {
        index("m");
        for (int round = 0; round < 7; round++) {
            String key = "'" + round + "x".repeat(10_000);
            String map =
                    IntStream.range(0, 60)
                            .mapToObj(i -> key + i + "': 'a'")
                            .collect(Collectors.joining(", ", "{", "}"));
            update("SET m = " + map);
        }
        for (int read = 0; read < 3; read++)
            assertThat(client.select("p FROM k.t WHERE m CONTAINS 'a'")).hasSize(1);
    }
}
