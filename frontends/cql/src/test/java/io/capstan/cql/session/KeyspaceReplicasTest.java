package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.RequestFailure;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.serving.GatewayNode;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyspaceReplicasTest {
    private static final String WITH =
            " KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', ";

    private final GatewayCluster cluster = TestClient.cluster("eu", "eu", "us");
    private final TestClient client = new TestClient(cluster, 1);
    private final GatewayNode node = cluster.gateways().node(1);

    /// The different sets of regions that the shards of these tables have.
    private List<String> regions(String prefix) {
        SortedMap<NodeId, String> regions = new TreeMap<>();
        node.view().nodes().forEach(each -> regions.put(each.id(), each.locality().region()));
        return node.view().tables(prefix).stream()
                .flatMap(table -> node.view().shards(table.id()).stream())
                .map(shard ->
                        shard.members().stream()
                                .map(member -> regions.get(member.node()))
                                .sorted()
                                .collect(Collectors.joining(" ")))
                .distinct()
                .toList();
    }

    private void awaitRegions(String prefix, String expected) {
        for (int i = 0; i < 90 && !regions(prefix).equals(List.of(expected)); i++)
            cluster.runFor(Duration.ofSeconds(1));
        assertThat(regions(prefix)).containsExactly(expected);
    }

    @Test
    @Tag("slow")
    void tablesIndexesAndRegistersFollowTheirKeyspace() {
        client.run(
                "CREATE" + WITH + "'us': 1}",
                "CREATE TABLE k.t (p int PRIMARY KEY, v int)",
                "CREATE INDEX ON k.t (v)",
                "INSERT INTO k.t (p, v) VALUES (1, 7) IF NOT EXISTS");
        assertThat(client.warnings).isEmpty();
        client.run("ALTER" + WITH + "'replication_factor': 2}");
        awaitRegions("cql.k.", "eu eu us");
        client.run("ALTER" + WITH + "'eu': 2}");
        awaitRegions("cql.k.", "eu eu");
        awaitRegions("cql-paxos.", "eu eu");
        assertThat(client.select("p FROM k.t WHERE v = 7")).containsExactly("{p: 1}");
    }

    @Test
    void aWriteWarnsOnceThatReplicasAreMissing() {
        client.run("CREATE" + WITH + "'us': 3}", "CREATE TABLE k.t (p int PRIMARY KEY)");
        client.warnings.clear();
        client.run("INSERT INTO k.t (p) VALUES (1)", "INSERT INTO k.t (p) VALUES (2)");
        assertThat(client.warnings)
                .singleElement()
                .asString()
                .contains("declared with 3 replicas (3 in us), but has 1 replica (1 in us)");
    }

    @Test
    void aTableWithoutADeclarationIsCorrectedFromItsKeyspace() {
        client.run("CREATE" + WITH + "'eu': 2, 'us': 1}", "CREATE TABLE k.t (p int PRIMARY KEY)");
        TableEntry table = node.view().tables("cql.k.").getFirst();
        cluster.await(RequestFailure.outcomeOf(node.cluster().dropTable(table)));
        Map<String, String> options = PolicyOptions.toOptions(table.policy());
        options.put("replicas", "1");
        cluster.await(node.cluster().ensureTable(table.name(), options));
        awaitRegions("cql.k.", "eu eu us");
    }

    @Test
    void aTableWithoutADeclarationLosesNoReplicaUnasked() {
        client.run("CREATE" + WITH + "'eu': 1}", "CREATE TABLE k.t (p int PRIMARY KEY)");
        TableEntry table = node.view().tables("cql.k.").getFirst();
        cluster.await(RequestFailure.outcomeOf(node.cluster().dropTable(table)));
        Map<String, String> options = PolicyOptions.toOptions(table.policy());
        options.put("replicas", "3");
        cluster.await(node.cluster().ensureTable(table.name(), options));
        cluster.runFor(Duration.ofSeconds(30));
        assertThat(regions("cql.k.")).containsExactly("eu eu us");
        client.run("ALTER" + WITH + "'eu': 1}");
        awaitRegions("cql.k.", "eu");
    }

    @Test
    void aBatchIsLoggedOnlyWhereItsKeyspacesAre() {
        client.run("CREATE" + WITH + "'us': 1}", "CREATE TABLE k.t (p int PRIMARY KEY)");
        cluster.await(
                RequestFailure.outcomeOf(
                        node.cluster().dropTable(node.view().table("cql-batches").orElseThrow())));
        cluster.runFor(Duration.ofSeconds(2));
        String batch =
                "BEGIN BATCH INSERT INTO k.t (p) VALUES (1) INSERT INTO %s.t (p) VALUES (2) APPLY BATCH";
        client.run(batch.formatted("k"));
        assertThat(regions("cql-batches")).containsExactly("us");
        client.run(
                "CREATE" + WITH.replace(" k ", " e ") + "'eu': 1}",
                "CREATE TABLE e.t (p int PRIMARY KEY)");
        assertThatThrownBy(() -> client.run(batch.formatted("e")))
                .hasMessageContaining("no data centre in common");
    }
}
