package io.capstan.node.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import io.capstan.node.host.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinksTest {
    private static final Duration DETECTION = Duration.ofSeconds(6);

    private static TableId spreadTable(TestCluster cluster) {
        return cluster.client().createTable(cluster.node("n1"), "t", TestCluster.policy(6));
    }

    private static void assertAllServe(TestCluster cluster, TableId table) {
        TestClient client = cluster.client();
        for (TestNode node : cluster.nodes())
            for (int key = 0; key < 12; key++)
                assertThat(client.put(node, table, "k" + key, "v"))
                        .as(node.name)
                        .isInstanceOf(Outcome.Done.class);
    }

    private static List<String> faults(TestCluster cluster) {
        List<String> all = new ArrayList<>();
        for (TestNode node : cluster.nodes())
            if (node.isUp())
                for (NodeStatus.PeerStatus peer : node.host().status().peers())
                    peer.linkFault()
                            .ifPresent(fault ->
                                    all.add(node.name + ">" + fault.relay() + ">" + peer.name()));
        return all;
    }

    @Test
    void bothEndsOfACutLinkServeAndNameItUntilItIsRepaired() {
        TestCluster cluster = TestCluster.atNewestVersion(3);
        TableId table = spreadTable(cluster);
        cluster.cut("n1", "n2");
        cluster.run(DETECTION);
        assertAllServe(cluster, table);
        assertThat(faults(cluster)).containsExactly("n1>n3>n2", "n2>n3>n1");
        cluster.repairLinks();
        cluster.run(Duration.ofSeconds(2));
        assertThat(faults(cluster)).isEmpty();
    }

    @Test
    void aNodeThatRestartsBehindACutLinkIsAccepted() {
        TestCluster cluster = TestCluster.atNewestVersion(3);
        TableId table = spreadTable(cluster);
        cluster.cut("n1", "n2");
        cluster.kill("n1");
        cluster.start("n1");
        cluster.run(DETECTION.multipliedBy(2));
        assertThat(faults(cluster)).containsExactly("n1>n3>n2", "n2>n3>n1");
        assertAllServe(cluster, table);
    }

    @Test
    void aNodeJoinsWithoutALinkToTheLeaderOfTheCatalog() {
        TestCluster cluster = TestCluster.atNewestVersion(3);
        TableId table = spreadTable(cluster);
        cluster.cut("n4", cluster.leaderOf(ShardId.SYSTEM));
        cluster.start("n4");
        cluster.runUntil(
                "n4 has joined", () -> cluster.node("n1").host().status().peers().size() == 3);
        assertAllServe(cluster, table);
    }

    @Test
    void framesCrossAChainOfNodes() {
        TestCluster cluster = TestCluster.atNewestVersion(5);
        TableId table = spreadTable(cluster);
        for (int one = 1; one <= 5; one++)
            for (int other = one + 2; other <= 5; other++) cluster.cut("n" + one, "n" + other);
        cluster.run(DETECTION);
        assertAllServe(cluster, table);
        assertThat(faults(cluster)).contains("n1>n2>n5", "n5>n4>n1");
    }

    @Test
    void anotherNodeTakesOverFromARelayThatDiesAndNoLinkIsBlamedForThat() {
        TestCluster cluster = TestCluster.atNewestVersion(5);
        cluster.cut("n1", "n2");
        cluster.run(DETECTION);
        cluster.kill("n3");
        cluster.kill("n4");
        cluster.run(DETECTION);
        assertThat(faults(cluster)).containsExactly("n1>n5>n2", "n2>n5>n1");
    }

    @Test
    void nothingIsRelayedBeforeTheClusterVersionAllowsIt() {
        TestCluster cluster = new TestCluster(3);
        cluster.awaitCatalog();
        cluster.cut("n1", "n2");
        cluster.run(DETECTION);
        assertThat(cluster.node("n1").host().status().peers().getFirst().liveness())
                .isEqualTo(Liveness.DEAD);
    }

    @Test
    void aNodeLearnsFromItsPeersThatTheirDataDoesNotReachIt() {
        TestCluster cluster = TestCluster.atNewestVersion(3);
        cluster.deliverOnlyHeartbeatsTo("n3");
        cluster.run(DETECTION.multipliedBy(3));
        assertThat(cluster.node("n3").host().status().peers())
                .allMatch(peer -> peer.linkFault().filter(LinkFault::blocksRequests).isPresent());
        cluster.repairLinks();
        cluster.run(DETECTION);
        assertThat(faults(cluster)).isEmpty();
    }
}
