package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.AdminOperation;
import io.capstan.serving.GatewayNode;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DeletionGraceTest {
    private final GatewayCluster cluster = TestClient.cluster("eu", "eu");
    private final TestClient client = new TestClient(cluster, 1);

    private void create(String definition) {
        client.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}",
                "CREATE TABLE k.t " + definition);
        GatewayNode node = cluster.gateways().node(1);
        TableEntry table = node.view().tables("cql.k.").getFirst();
        cluster.await(
                node.cluster()
                        .administer(
                                new AdminOperation.AlterTable(
                                        table.name(),
                                        table.policy(),
                                        table.policy().toBuilder()
                                                .versionAge(Duration.ofSeconds(5))
                                                .build())));
    }

    @Test
    void aDeletionHidesOlderWritesForGcGraceSeconds() {
        create("(p int PRIMARY KEY) WITH gc_grace_seconds = 60");
        client.run("DELETE FROM k.t WHERE p IN (1, 2)");
        cluster.runFor(Duration.ofSeconds(55));
        client.run("INSERT INTO k.t (p) VALUES (1) USING TIMESTAMP 1");
        cluster.runFor(Duration.ofSeconds(30));
        client.run("INSERT INTO k.t (p) VALUES (2) USING TIMESTAMP 1");
        assertThat(client.select("p FROM k.t")).containsExactly("{p: 2}");
    }

    @Test
    void deletionsNeverFillARowAndWhatTheyMightHideIsRefused() {
        create("(p int, c text, s set<text>, v int, PRIMARY KEY (p, c))");
        String row = " WHERE p = 1 AND c = 'a'";
        for (int i = 1; i <= 60; i++) {
            client.run(
                    "UPDATE k.t SET s = s - {'" + i + "x".repeat(60_000) + "'}" + row,
                    "DELETE FROM k.t WHERE p = 2 AND c >= '%1$s' AND c < '%1$sz'"
                            .formatted(i + "x".repeat(2_000)));
            if (i % 30 == 0) cluster.runFor(Duration.ofSeconds(60));
        }
        client.run(
                "UPDATE k.t SET s = s + {'new'}" + row,
                "UPDATE k.t USING TIMESTAMP 1 SET v = 1" + row);
        String insert = "INSERT INTO k.t (p, c) VALUES (2, 'a') USING TIMESTAMP 1 ";
        for (String late :
                List.of(
                        "UPDATE k.t USING TIMESTAMP 1 SET s = s + {'old'}" + row,
                        insert,
                        "BEGIN BATCH " + insert + insert.replace('2', '3') + "APPLY BATCH"))
            assertThatThrownBy(() -> client.run(late)).hasMessageContaining("too many to keep");
        assertThat(client.select("v FROM k.t")).containsExactly("{v: 1}");
        client.run("ALTER TABLE k.t WITH gc_grace_seconds = 0");
        cluster.runFor(Duration.ofSeconds(25));
        client.run(insert);
    }
}
