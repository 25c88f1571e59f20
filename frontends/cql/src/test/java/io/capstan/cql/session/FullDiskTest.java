package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.cql.error.ErrorKind;
import io.capstan.sim.gateway.GatewayCluster;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FullDiskTest {
    private final GatewayCluster cluster = TestClient.cluster("", "", "");
    private final TestClient client = new TestClient(cluster, 1);

    @Test
    @Tag("slow")
    void aFullDiskTakesDeletionsTruncationsAndDrops() {
        client.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
                "CREATE TABLE k.t (p int, c int, v int, PRIMARY KEY (p, c))",
                "CREATE INDEX i ON k.t (v)",
                "UPDATE k.t SET v = 7 WHERE p IN (1, 2, 3) AND c IN (1, 2)");
        cluster.fillDisks();
        for (String write :
                List.of(
                        "INSERT INTO k.t (p, c) VALUES (4, 1)",
                        "CREATE TABLE k.u (p int PRIMARY KEY)"))
            assertThatThrownBy(() -> client.run(write))
                    .hasFieldOrPropertyWithValue("kind", ErrorKind.INVALID)
                    .hasMessageContaining("full");

        client.run("DELETE FROM k.t WHERE p IN (1, 2)", "DELETE FROM k.t WHERE p = 3 AND c > 1");
        assertThat(client.select("p, c FROM k.t")).containsExactly("{p: 3, c: 1}");
        client.run("TRUNCATE k.t");
        assertThat(client.select("p FROM k.t")).isEmpty();
        client.run("DROP INDEX k.i", "DROP TABLE k.t", "DROP KEYSPACE k");
        cluster.runUntil(() -> cluster.gateways().node(1).view().tables("cql.").isEmpty());
    }

    @Test
    @Tag("slow")
    void itTakesDeletionsThatMustBeRecordedFirst() {
        client.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
                "CREATE TABLE k.t (p int, c int, v int, PRIMARY KEY (p, c))",
                "CREATE INDEX i ON k.t (v)",
                "UPDATE k.t SET v = 7 WHERE p IN (1, 2, 3, 4, 5) AND c IN (1, 2)");
        cluster.fillDisks();
        for (String write :
                List.of(
                        "UPDATE k.t SET v = 8 WHERE p = 1 AND c = 1 IF v = 7",
                        "BEGIN BATCH DELETE FROM k.t WHERE p = 5; INSERT INTO k.t (p, c) VALUES (6, 1); APPLY BATCH"))
            assertThatThrownBy(() -> client.run(write)).hasMessageContaining("full");

        client.run(
                "DELETE FROM k.t WHERE p = 1 AND c = 1 IF v = 7",
                "DELETE FROM k.t WHERE p = 1 AND c = 2 IF EXISTS",
                "BEGIN BATCH DELETE FROM k.t WHERE p = 2; DELETE FROM k.t WHERE p = 3 AND c > 0; APPLY BATCH",
                IntStream.range(0, 1100)
                        .mapToObj(Integer::toString)
                        .collect(
                                Collectors.joining(
                                        ",", "DELETE FROM k.t WHERE p = 4 AND c IN (", ")")));
        assertThat(client.select("p FROM k.t")).containsExactly("{p: 5}", "{p: 5}");
    }
}
