package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The system group follows the size of its cluster.
class SystemGroupTest {

    private TestCluster cluster = new TestCluster(1);
    private TestClient client = cluster.client();

    private void use(TestCluster other) {
        cluster = other;
        client = cluster.client();
        cluster.awaitCatalog();
    }

    private void join(String... names) {
        for (String name : names) cluster.start(name);
        cluster.runUntil(
                "the nodes have joined",
                () ->
                        liveNodes().stream()
                                .allMatch(node -> node.host().status().catalogVersion() > 0));
        cluster.run(Duration.ofSeconds(1));
    }

    private List<TestNode> liveNodes() {
        return cluster.nodes().stream().filter(TestNode::isUp).toList();
    }

    private static TablePolicy withReplicas(int replicas) {
        return new TablePolicy(
                "raft",
                replicas,
                1,
                Partitioning.HASH,
                Duration.ofMinutes(10),
                Consistency.LINEARIZABLE,
                Optional.empty());
    }

    private void createTable(String at, String name, int replicas) {
        client.createTable(cluster.node(at), name, withReplicas(replicas));
    }

    /// The newest descriptor that a live node has applied.
    private ShardDescriptor group() {
        return liveNodes().stream()
                .flatMap(node -> node.host().status().replicas().stream())
                .map(NodeStatus.ReplicaStatus::descriptor)
                .filter(shard -> shard.shard().equals(ShardId.SYSTEM))
                .max(Comparator.comparingLong(ShardDescriptor::epoch))
                .orElseThrow();
    }

    private boolean restsAt(int voters) {
        Configuration now = group().configuration();
        return now.voters().size() == voters && now.allReplicas().size() == voters;
    }

    private void awaitVoters(int voters) {
        cluster.runUntil(
                voters + " voters", () -> restsAt(voters) && !group().configuration().isJoint());
        cluster.run(Duration.ofSeconds(1));
    }

    private List<Row> row(String at, Bytes key) {
        return TestClient.rows(
                client.ask(
                        cluster.node(at),
                        client.request(
                                TableId.SYSTEM,
                                Consistency.LINEARIZABLE,
                                _ -> new Query.Get(List.of(key)))));
    }

    private void removeFromCluster(String at, NodeId node, AdminOperation job) {
        assertThat(client.administer(cluster.node(at), ShardId.NONE, job))
                .isInstanceOf(Outcome.Done.class);
        for (int i = 0; i < 60 && !row(at, CatalogKeys.node(node)).isEmpty(); i++)
            cluster.run(Duration.ofSeconds(1));
        assertThat(row(at, CatalogKeys.removedNode(node))).as(cluster::describe).hasSize(1);
    }

    private void remove(String at, String name) {
        NodeId node = cluster.founding().founder(name).orElseThrow().id();
        removeFromCluster(at, node, new AdminOperation.RemoveNode(node));
        if (cluster.node(name).isUp()) cluster.kill(name);
    }

    /// n2 has caught up as a learner; n3 was killed before it could.
    private void growUntilOneLearnerIsLeft() {
        join("n2", "n3");
        cluster.kill("n3");
        createTable("n1", "carts", 3);
        cluster.run(Duration.ofSeconds(2));
        assertThat(group().configuration().learners()).hasSize(2);
    }

    @Test
    @Tag("slow")
    void newcomersVoteAfterTenMinutesWithoutDying() {
        join("n2", "n3");
        cluster.kill("n3");
        cluster.run(Duration.ofSeconds(30));
        join("n3");
        cluster.run(Duration.ofSeconds(590));
        assertThat(restsAt(1)).isTrue();
        awaitVoters(3);
    }

    @Test
    void aTableOfThreeReplicasGrowsTheGroupAtOnceAndTheFounderMayThenFail() {
        join("n2", "n3");
        createTable("n1", "carts", 3);
        awaitVoters(3);
        cluster.kill("n1");
        cluster.run(Duration.ofSeconds(5));
        createTable("n2", "later", 1);
        Bytes system = row("n3", CatalogKeys.table("system")).getFirst().value();
        assertThat(TableEntryCodec.INSTANCE.decode(system).policy().replicas()).isEqualTo(3);
    }

    @Test
    void aTableOfThreeReplicasDoesNotHurryTheGroupToFive() {
        join("n2", "n3", "n4", "n5");
        createTable("n1", "carts", 3);
        cluster.run(Duration.ofSeconds(10));
        assertThat(restsAt(3)).isTrue();
    }

    @Test
    void anAlterationEndsOnlyAfterTheGroupHasGrown() {
        use(TestCluster.atNewestVersion(3));
        createTable("n1", "carts", 3);
        join("n4", "n5");
        client.administer(
                cluster.node("n1"),
                ShardId.NONE,
                new AdminOperation.AlterTable("carts", withReplicas(3), withReplicas(5)));
        Bytes before = row("n1", CatalogKeys.table("carts")).getFirst().value();
        for (int i = 0; i < 5_000; i++)
            if (!row("n1", CatalogKeys.table("carts")).getFirst().value().equals(before)) break;
        assertThat(restsAt(5)).isTrue();
    }

    @Test
    void aLearnerThatDiesIsGivenUpAndTheOtherOneDoesNotVoteAlone() {
        growUntilOneLearnerIsLeft();
        cluster.run(Duration.ofSeconds(30));
        assertThat(group().configuration().voters()).hasSize(1);
        assertThat(group().configuration().learners()).hasSize(1);
        join("n3");
        awaitVoters(3);
    }

    @Test
    void aLearnerThatCaughtUpAndThenDiedIsNotPromoted() {
        growUntilOneLearnerIsLeft();
        cluster.kill("n2");
        cluster.run(Duration.ofSeconds(2));
        join("n3");
        cluster.run(Duration.ofSeconds(5));
        assertThat(group().configuration().voters()).hasSize(1);
    }

    @Test
    void anotherNodeTakesThePlaceOfADeadLearner() {
        growUntilOneLearnerIsLeft();
        join("n4");
        awaitVoters(3);
        assertThat(group().replicaOn(cluster.node("n4").id())).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void growthContinuesAfterARestartAtAnyMoment(String restarted) {
        for (int millis = 0; millis < 240; millis += 40) {
            use(new TestCluster(1));
            join("n2", "n3");
            createTable("n1", "carts", 3);
            cluster.run(Duration.ofMillis(millis));
            cluster.kill(restarted);
            cluster.start(restarted);
            awaitVoters(3);
            assertThat(row("n3", CatalogKeys.table("carts"))).hasSize(1);
        }
    }

    @Test
    void aNodeThatHasOnlyALearnerNeedsNoSuccessor() {
        use(new TestCluster(2));
        createTable("n1", "carts", 1);
        cluster.run(Duration.ofSeconds(5));
        ShardId shard = new ShardId(2);
        String holder = cluster.leaderOf(shard);
        String other = holder.equals("n1") ? "n2" : "n1";
        var learner = new Member(new ReplicaId(9), cluster.node(other).id());
        var add =
                new AdminOperation.ChangeMembers(1, List.of(new MemberChange.AddLearner(learner)));
        assertThat(client.administer(cluster.node(holder), shard, add))
                .isInstanceOf(Outcome.Done.class);
        cluster.run(Duration.ofSeconds(1));
        remove(holder, other);
    }

    @Test
    void twoFoundersKeepOneVoter() {
        use(new TestCluster(2));
        awaitVoters(1);
        createTable("n1", "one", 2);
        createTable("n2", "other", 2);
    }

    @Test
    void removingNodesShrinksFiveVotersToThreeAndThenToOne() {
        use(new TestCluster(5));
        cluster.kill("n1");
        cluster.run(Duration.ofSeconds(10));
        remove("n5", "n1");
        assertThat(restsAt(3)).isTrue();
        remove("n5", "n2");
        assertThat(restsAt(3)).isTrue();
        remove("n5", "n3");
        assertThat(restsAt(1)).isTrue();
        remove("n5", "n4");
        createTable("n5", "carts", 1);
    }

    @Test
    void theLeaderOfThreeCanBeRemoved() {
        use(new TestCluster(3));
        String leader = cluster.leaderOf(ShardId.SYSTEM);
        remove(leader.equals("n1") ? "n2" : "n1", leader);
        assertThat(restsAt(1)).isTrue();
    }

    @Test
    void aGroupShrinksToItsLiveVoters() {
        use(new TestCluster(5));
        cluster.kill("n1");
        cluster.kill("n2");
        cluster.run(Duration.ofSeconds(10));
        remove("n5", "n1");
        assertThat(group().replicaOn(new NodeId(2))).isEmpty();
        assertThat(restsAt(3)).isTrue();
    }

    @Test
    void aReplacementOntoWhichTheGroupHasGrownCanStillReplace() {
        use(new TestCluster(4));
        join("n5");
        createTable("n1", "wide", 5);
        awaitVoters(5);
        client.administer(cluster.node("n1"), ShardId.NONE, new AdminOperation.DropTable("wide"));
        NodeId lost = cluster.node("n3").id();
        cluster.kill("n3");
        removeFromCluster(
                "n1", lost, new AdminOperation.ReplaceNode(lost, cluster.node("n5").id()));
        assertThat(restsAt(3)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeJoinsThroughAnyNodeAfterTheFounderIsGone(boolean withHandshakes) {
        if (withHandshakes) use(TestCluster.atNewestVersion(1));
        join("n2", "n3");
        createTable("n1", "carts", 3);
        awaitVoters(3);
        cluster.kill("n1");
        cluster.machine("n4").startOptions = new StartOptions(List.of("n2:1"), false, false);
        join("n4");
        assertThat(row("n4", CatalogKeys.node(cluster.node("n4").id()))).hasSize(1);
    }

    @Test
    void aNodeThatWasDownFindsAGroupOfMembersThatItHasNeverKnown() {
        use(TestCluster.atNewestVersion(1));
        join("n2");
        cluster.kill("n2");
        join("n3");
        NodeId founder = cluster.node("n1").id();
        removeFromCluster(
                "n3", founder, new AdminOperation.ReplaceNode(founder, cluster.node("n3").id()));
        cluster.kill("n1");
        createTable("n3", "carts", 1);
        join("n2");
        assertThat(row("n2", CatalogKeys.table("carts"))).hasSize(1);
    }
}
