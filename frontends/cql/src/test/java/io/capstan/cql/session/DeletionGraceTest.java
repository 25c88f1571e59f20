package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.AdminOperation;
import io.capstan.serving.GatewayNode;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DeletionGraceTest {
    private final GatewayCluster cluster = TestClient.cluster("eu", "eu");
    private final TestClient client = new TestClient(cluster, 1);

    @Test
    void aDeletionHidesOlderWritesForGcGraceSeconds() {
        client.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}",
                "CREATE TABLE k.t (p int PRIMARY KEY) WITH gc_grace_seconds = 60");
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
        client.run("DELETE FROM k.t WHERE p IN (1, 2)");
        cluster.runFor(Duration.ofSeconds(55));
        client.run("INSERT INTO k.t (p) VALUES (1) USING TIMESTAMP 1");
        cluster.runFor(Duration.ofSeconds(30));
        client.run("INSERT INTO k.t (p) VALUES (2) USING TIMESTAMP 1");
        assertThat(client.select("p FROM k.t")).containsExactly("{p: 2}");
    }
}
