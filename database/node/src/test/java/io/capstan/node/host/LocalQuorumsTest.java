package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Locality;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// `local_majority` in a simulated cluster. n1 to n3 are in `eu` and hold the table `carts`, which
/// uses majorities at first. n4 and n5 are in `us`.
class LocalQuorumsTest {
    private static final String LOCAL =
            JobCluster.QUORUM + " read_quorum=local_majority write_quorum=local_majority";

    private final JobCluster cluster = new JobCluster(3, JobCluster.QUORUM);
    private final TableId carts = cluster.catalog().table("carts").orElseThrow().id();

    private void startRegions() {
        for (int i = 1; i <= 5; i++) {
            var node = cluster.world.machine("n" + i);
            node.locality = new Locality(i <= 3 ? "eu" : "us", "");
            if (node.isUp()) cluster.world.kill(node.name);
            cluster.world.start(node.name);
        }
        cluster.world.run(Duration.ofSeconds(4));
    }

    private NodeOutcome askLocally(String node, Request request) {
        return cluster.client.ask(
                cluster.node(node), request.withReplicaCount(ReplicaCount.LOCAL_MAJORITY));
    }

    private NodeOutcome put(String node, TableId table) {
        return askLocally(node, cluster.client.putRequest(table, "k", node));
    }

    private NodeOutcome get(String node, TableId table, Consistency level) {
        return askLocally(node, cluster.client.read(table, "k", level));
    }

    private TableId create(String name, String policy) {
        TableId table =
                cluster.client.createTable(cluster.node("n1"), name, JobCluster.policy(policy));
        cluster.world.run(Duration.ofSeconds(1));
        return table;
    }

    private NodeOutcome alterToLocal() {
        return cluster.ask(
                new AdminOperation.AlterTable(
                        "carts", JobCluster.policy(JobCluster.QUORUM), JobCluster.policy(LOCAL)));
    }

    private static void assertRefused(NodeOutcome outcome, String words) {
        assertThat(outcome).isInstanceOf(Refusal.class).asString().contains(words);
    }

    @Test
    void whatCannotBeLocalIsRefused() {
        assertRefused(put("n1", carts), "n1 names no region");
        assertRefused(alterToLocal(), "needs every node to be in a region");
        assertRefused(
                cluster.client.askToCreate(cluster.node("n1"), "t", JobCluster.policy(LOCAL)),
                "needs every node to be in a region");
        startRegions();
        assertRefused(put("n4", carts), "no replica in region=us");
        assertRefused(get("n4", carts, Consistency.EVENTUAL), "no replica in region=us");
        TableId locks = create("locks", JobCluster.QUORUM + " conditional=on");
        assertRefused(put("n1", locks), "quorums that overlap");
        assertRefused(get("n1", locks, Consistency.LINEARIZABLE), "quorums that overlap");
        assertThat(get("n1", locks, Consistency.EVENTUAL)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aRegionThatIsCutOffServesWithItsOwnMajorityAndClaimsNoMore() {
        startRegions();
        TableId wide = create("wide", JobCluster.QUORUM + " replicas=5");
        cluster.world.partition("n4", "n5");
        assertThat(((Outcome.Done) put("n4", wide)).evidence().answered())
                .containsExactlyInAnyOrder(cluster.id("n4"), cluster.id("n5"));
        assertThat(TestClient.rows(get("n5", wide, Consistency.EVENTUAL))).hasSize(1);
        cluster.world.run(Duration.ofSeconds(3));
        assertThat(get("n5", wide, new Consistency.Bounded(Duration.ofSeconds(1))))
                .isInstanceOf(Refusal.class);
        cluster.world.partition();
        cluster.world.kill("n5");
        cluster.world.run(Duration.ofSeconds(10));
        assertRefused(put("n4", wide), "a majority of its replicas in region=us");
    }

    @Test
    void aReplicaLeavesARegionOnlyWhenThoseThatStayHoldItsWrites() {
        startRegions();
        assertThat(alterToLocal()).isInstanceOf(Outcome.Done.class);
        cluster.await("the change ends", catalog -> catalog.runningPolicyChanges().isEmpty());
        assertRefused(
                cluster.client.put(cluster.node("n4"), carts, "k", "v"), "no replica in region=us");
        cluster.world.kill("n2");
        cluster.world.run(Duration.ofSeconds(10));
        cluster.write(3);
        var move = cluster.start(move("n3", "n4"));
        cluster.world.run(Duration.ofSeconds(5));
        assertThat(cluster.shard().configuration().isJoint()).isTrue();
        cluster.world.start("n2");
        cluster.awaitEnd(move);
        assertThat(cluster.holders(JobCluster.SHARD)).isEqualTo(List.of("n1", "n2", "n4"));

        var onlyCopyInRegion = move("n4", "n5");
        cluster.world.kill("n4");
        cluster.world.run(Duration.ofSeconds(10));
        assertThat(cluster.refusal(onlyCopyInRegion)).contains("writes that no live replica holds");
    }

    private AdminOperation.MoveReplica move(String from, String to) {
        return new AdminOperation.MoveReplica(JobCluster.SHARD, cluster.id(from), cluster.id(to));
    }

    @Test
    void aNodeReportsTheRegionsOfItsQuorumsAndKeepsItsOwn() {
        startRegions();
        alterToLocal();
        cluster.world.run(Duration.ofSeconds(5));
        TestNode node = cluster.node("n3");
        assertThat(node.host().status().replicas())
                .anyMatch(replica -> replica.needs().regions().containsValue("eu"));

        cluster.world.kill("n3");
        node.locality = new Locality("us", "");
        assertThatThrownBy(() -> cluster.world.start("n3"))
                .hasMessageContaining("could miss acknowledged writes");
    }

    @Test
    void aChangeOfQuorumsNeedsTheLargerOnes() {
        cluster.world.kill("n3");
        cluster.ask(
                new AdminOperation.AlterTable(
                        "carts",
                        JobCluster.policy(JobCluster.QUORUM),
                        JobCluster.policy(JobCluster.QUORUM + " write_quorum=all")));
        cluster.world.run(Duration.ofSeconds(1));

        assertThat(cluster.node("n1").host().status().replicas())
                .anyMatch(replica -> replica.needs().replicas() == 3);
    }

    @Test
    void aRefusalAdvisesNoLevelBelowTheFloor() {
        TableId strict = create("strict", "shards=1 consistency_floor=bounded(1s)");
        TableId usual = create("usual", "shards=1");
        cluster.world.partition("n1");
        cluster.world.run(Duration.ofSeconds(10));
        Function<TableId, String> refusal =
                table ->
                        cluster.client
                                .ask(
                                        cluster.node("n1"),
                                        cluster.client.read(
                                                table,
                                                "k",
                                                new Consistency.Bounded(Duration.ofSeconds(1))))
                                .toString();

        assertThat(refusal.apply(usual)).contains("eventual");
        assertThat(refusal.apply(strict)).startsWith("Refused").doesNotContain("eventual");
    }
}
