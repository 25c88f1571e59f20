package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Row;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a node says and serves after the majority of its shards is gone.
class LoneSurvivorTest {

    private static TestNode killAllBut(TestCluster cluster, String... survivors) {
        for (TestNode node : cluster.nodes())
            if (!List.of(survivors).contains(node.name)) cluster.kill(node.name);
        cluster.run(Duration.ofSeconds(10));
        return cluster.node(survivors[0]);
    }

    private static String idleLeader(TestCluster cluster) {
        cluster.awaitCatalog();
        cluster.run(Duration.ofSeconds(10));
        return cluster.leaderOf(ShardId.SYSTEM);
    }

    @Test
    void anIdleLeaderStepsDownAndItsLastFollowerKnows() {
        TestCluster cluster = new TestCluster(5);
        String leader = idleLeader(cluster);
        String follower = leader.equals("n1") ? "n2" : "n1";
        killAllBut(cluster, leader, follower);
        for (String name : List.of(leader, follower))
            assertThat(cluster.node(name).host().status().replicas())
                    .singleElement()
                    .matches(NodeStatus.ReplicaStatus::lacksLeader);
    }

    @Test
    void anIdleLeaderWithAMajorityStaysIdle() {
        TestCluster cluster = new TestCluster(3);
        String leader = idleLeader(cluster);
        TestNode node = killAllBut(cluster, leader, leader.equals("n1") ? "n2" : "n1");
        assertThat(node.host().status().replicas().getFirst().status().detail())
                .contains("quiescent");
    }

    @Test
    void itKeepsItsRowsOverACrash() {
        TestCluster cluster = new TestCluster(3);
        TestClient client = cluster.client();
        cluster.awaitCatalog();
        TableId table = client.createTable(cluster.node("n1"), "carts", TestCluster.policy(1));
        client.put(cluster.node("n1"), table, "k", "v");
        cluster.run(Duration.ofSeconds(1));
        killAllBut(cluster, "n2");
        cluster.kill("n2");
        assertThat(client.get(cluster.start("n2"), table, "k", Consistency.EVENTUAL))
                .isEqualTo("v");
    }

    @Test
    void itFindsATableThatItsReplicaOfTheCatalogHasNotAppliedAgainAfterACrash() {
        TestCluster cluster = new TestCluster(3);
        TestClient client = cluster.client();
        cluster.awaitCatalog();
        cluster.node("n2").stallFlushes(true);
        client.createTable(cluster.node("n1"), "carts", TestCluster.policy(1));
        cluster.run(Duration.ofMillis(300));
        cluster.partition("n2");
        cluster.kill("n2");
        var get = new Query.Get(List.of(CatalogKeys.table("carts")));
        Request lookup = client.request(TableId.SYSTEM, Consistency.EVENTUAL, _ -> get);
        assertThat(TestClient.rows(client.ask(cluster.start("n2"), lookup))).hasSize(1);
    }

    @Test
    void itDoesNotDenyATableThatIsNewerThanItsCatalog() {
        TestCluster cluster = new TestCluster(3);
        TestClient client = cluster.client();
        cluster.awaitCatalog();
        cluster.partition("n3");
        cluster.run(Duration.ofSeconds(10));
        TableId table = client.createTable(cluster.node("n1"), "carts", TestCluster.policy(1));
        assertThat(client.put(cluster.node("n3"), table, "k", "v"))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.SHARD_MOVED));
    }

    @Test
    void itAnswersFromItsCopyOfTheCatalogIfItHasNoReplicaOfIt() {
        TestCluster cluster = new TestCluster(4);
        TestClient client = cluster.client();
        cluster.awaitCatalog();
        TestNode node = killAllBut(cluster, "n4");
        List<Row> first = nodes(client, node, Bytes.EMPTY);
        assertThat(first).hasSize(3);
        assertThat(nodes(client, node, first.getLast().key()))
                .extracting(Row::key)
                .containsExactly(CatalogKeys.node(node.id()));
    }

    private static List<Row> nodes(TestClient client, TestNode at, Bytes after) {
        var page = new Query.Scan(CatalogKeys.NODES, CatalogKeys.NODES.prefixEnd(), 3, after);
        return TestClient.rows(
                client.ask(at, client.request(TableId.SYSTEM, Consistency.EVENTUAL, _ -> page)));
    }
}
