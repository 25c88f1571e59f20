package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.RestoreMark;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.Mutation;
import io.capstan.serving.GatewayNode;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoredIndexTest {
    private final GatewayCluster cluster = TestClient.cluster("");
    private final TestClient client = new TestClient(cluster, 1);
    private final GatewayNode node = cluster.gateways().node(1);

    private void mark(Mutation change) {
        TableId schema = node.view().table(RestoreMark.TABLE).orElseThrow().id();
        cluster.await(node.cluster().write(schema, List.of(), List.of(change)));
        cluster.runFor(Duration.ofSeconds(5));
    }

    private TableEntry damagedIndex() {
        client.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy'}",
                "CREATE TABLE k.t (p int PRIMARY KEY, v int)",
                "CREATE INDEX i ON k.t (v)",
                "INSERT INTO k.t (p, v) VALUES (1, 7)");
        cluster.runFor(Duration.ofSeconds(3));
        TableEntry index = node.view().tables("cql.k.t.i").getFirst();
        cluster.await(RequestFailure.outcomeOf(node.cluster().dropTable(index)));
        cluster.await(
                node.cluster().ensureTable(index.name(), PolicyOptions.toOptions(index.policy())));
        assertThat(client.select("p FROM k.t WHERE v = 7")).isEmpty();

        return index;
    }

    @Test
    void theIndexesOfAnEarlierVersionAreRebuiltOnce() {
        TableEntry index = damagedIndex();
        mark(new Mutation.Delete(Bytes.utf8("nrecover")));
        List<TableEntry> renewed = node.view().tables("cql.k.t.i");
        cluster.runFor(Duration.ofSeconds(10));
        assertThat(node.view().tables("cql.k.t.i"))
                .isEqualTo(renewed)
                .noneMatch(table -> table.name().equals(index.name()));
        assertThat(client.select("p FROM k.t WHERE v = 7")).containsExactly("{p: 1}");
    }

    @Test
    void anIndexThatLacksEntriesIsNotReadAndThenRebuilt() {
        TableEntry index = damagedIndex();
        mark(new Mutation.Put(RestoreMark.KEY, RestoreMark.BEGUN));
        assertThat(client.select("p FROM k.t WHERE v = 7")).containsExactly("{p: 1}");

        mark(new Mutation.Put(RestoreMark.KEY, RestoreMark.finished(1)));
        assertThat(client.select("index_name FROM system.\"IndexInfo\"")).hasSize(1);
        assertThat(node.view().table(index.name())).isEmpty();
        assertThat(client.select("p FROM k.t WHERE v = 7")).containsExactly("{p: 1}");
    }
}
