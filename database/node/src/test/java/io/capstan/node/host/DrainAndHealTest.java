package io.capstan.node.host;

import static io.capstan.node.host.JobCluster.QUORUM;
import static io.capstan.node.host.JobCluster.RAFT;
import static io.capstan.node.host.JobCluster.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.Job.State;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ChangeSettings;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.AdminOperation.DrainNode;
import io.capstan.core.request.AdminOperation.MoveLeader;
import io.capstan.core.request.AdminOperation.MoveReplica;
import io.capstan.core.request.AdminOperation.UndrainNode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.node.control.job.DrainJob;
import io.capstan.node.control.job.HealJob;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.MoveJob;
import io.capstan.node.control.job.NodeStates;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes that are emptied and stay members, by command or because they are dead.
@Tag("slow")
class DrainAndHealTest {
    private static final String HEALING = "healing=on node.replace_after=5s";

    private static Job awaitDecision(JobCluster cluster) {
        return cluster.awaitJob(HealJob.KIND, Job::needsDecision);
    }

    @ParameterizedTest
    @ValueSource(strings = {RAFT, QUORUM + " sloppy=on"})
    void aDrainedNodeHoldsNothingAndGetsNothingUntilThatIsUndone(String options) {
        var cluster = new JobCluster(5, options + " shards=5");
        Job drain = cluster.start(new DrainNode(cluster.id("n3")));
        cluster.write(10);

        assertThat(cluster.awaitEnd(drain).state()).isEqualTo(State.DONE);
        cluster.client.createTable(cluster.node("n1"), "more", TestCluster.policy(4));
        cluster.assertNothingIsLost("n3");
        assertThat(cluster.node("n3").replicas()).isEmpty();

        var back = new MoveReplica(ShardId.SYSTEM, cluster.id("n2"), cluster.id("n3"));
        assertThat(cluster.refusal(back)).contains("n3 takes no replicas");
        cluster.ask(new UndrainNode(cluster.id("n3")));
        assertThat(cluster.awaitEnd(cluster.start(back)).state()).isEqualTo(State.DONE);
    }

    @Test
    void aDrainNeedsAnotherNodeWaitsForItsDiskAndCanBeCancelled() {
        var cluster = new JobCluster(3, RAFT);
        var request = new DrainNode(cluster.id("n3"));
        assertThat(cluster.refusal(request))
                .startsWith("no other live node can take the replica of table 'carts'");

        cluster.world.start("n4").disk.setFreeBytes(8 << 20);
        cluster.world.run(Duration.ofSeconds(2));
        Job drain = cluster.start(request);
        cluster.awaitJob(
                DrainJob.KIND, job -> job.detail().contains("the disk of node n4 is full"));

        cluster.control(drain, ControlJob.Action.CANCEL);
        assertThat(cluster.awaitEnd(drain).state()).isEqualTo(State.CANCELLED);
        assertThat(NodeStates.takesReplicas(cluster.catalog(), cluster.id("n3"))).isTrue();
    }

    @Test
    void drainsNeverLeaveTheSystemGroupWithOneVoter() {
        var cluster = new JobCluster(4, RAFT + " replicas=1");
        cluster.node("n4").stallFlushes(true);
        cluster.start(new DrainNode(cluster.id("n3")));

        assertThat(cluster.refusal(new DrainNode(cluster.id("n2")))).contains("table 'system'");
    }

    @Test
    void aSystemGroupOfFiveKeepsADeadVoterAndShrinksForADrain() {
        var cluster = new JobCluster(5, RAFT);
        cluster.client.createTable(cluster.node("n1"), "wide", JobCluster.policy("replicas=5"));
        cluster.await("five voters", _ -> cluster.holders(ShardId.SYSTEM).size() == 5);
        cluster.ask(new AdminOperation.DropTable("wide"));
        cluster.set(HEALING);
        cluster.world.kill("n3");

        cluster.awaitJob(HealJob.KIND, job -> job.state() == State.DONE);
        assertThat(cluster.holders(ShardId.SYSTEM)).hasSize(5);

        assertThat(cluster.awaitEnd(cluster.start(new DrainNode(cluster.id("n2")))).state())
                .isEqualTo(State.DONE);
        assertThat(cluster.holders(ShardId.SYSTEM)).containsExactly("n1", "n4", "n5");
    }

    @ParameterizedTest
    @ValueSource(strings = {RAFT, QUORUM + " conditional=on"})
    void aHealedNodeReturnsDropsItsReplicasAndCanGetNewOnes(String options) {
        var cluster = new JobCluster(4, options);
        NodeId dead = cluster.id("n3");
        cluster.set(HEALING);
        cluster.world.kill("n3");

        cluster.awaitJob(HealJob.KIND, job -> job.state() == State.DONE);
        assertThat(cluster.holders(SHARD)).containsExactly("n1", "n2", "n4");
        assertThat(cluster.holders(ShardId.SYSTEM)).containsExactly("n1", "n2", "n4");
        cluster.write(3);

        TestNode returned = cluster.world.start("n3");
        cluster.assertNothingIsLost("n4");
        assertThat(returned.replicas()).isEmpty();
        Job share = cluster.start(new MoveReplica(SHARD, cluster.id("n2"), dead));
        assertThat(cluster.awaitEnd(share).state()).isEqualTo(State.DONE);
        cluster.assertNothingIsLost("n3");
    }

    @ParameterizedTest
    @CsvSource({
        "write_quorum=one, capstan node remove n3",
        "write_quorum=majority, healing.trust_write_quorum=on"
    })
    void theOnlyCopyOfAWriteIsNotGivenUp(String quorum, String advice) {
        var cluster = new JobCluster(4, QUORUM + " " + quorum);
        cluster.set(HEALING);
        cluster.world.partition("n3");
        cluster.writeAtOne("n3");
        cluster.world.run(Duration.ofSeconds(5));

        Job heal = awaitDecision(cluster);
        assertThat(heal.detail()).contains("table 'carts'").endsWith(advice);
        assertThat(cluster.holders(SHARD)).containsExactly("n1", "n2", "n3");

        cluster.world.partition();
        assertThat(cluster.awaitEnd(heal).detail()).isEqualTo("the node has returned");
        cluster.assertNothingIsLost("n1");
    }

    /// The runner would take the move back. The pause lets the new replica act first.
    @Test
    void aMoveKeepsAReplicaThatFallsSilentWithTheOnlyCopyOfAWrite() {
        var cluster = new JobCluster(4, QUORUM);
        cluster.world.partition("n2");
        cluster.writeAtOne("n2");
        Job move = cluster.start(new MoveReplica(SHARD, cluster.id("n2"), cluster.id("n4")));
        cluster.await("the new replica exists", _ -> cluster.holders(SHARD).contains("n4"));
        cluster.control(move, ControlJob.Action.PAUSE);
        cluster.world.run(Duration.ofSeconds(20));

        cluster.world.partition();
        cluster.world.run(Duration.ofSeconds(5));
        cluster.control(move, ControlJob.Action.RESUME);

        assertThat(cluster.awaitEnd(move).state()).isEqualTo(State.DONE);
        cluster.assertNothingIsLost("n4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRemovalOfANodeThatFallsSilentWaitsForItOrForADecision(boolean returns) {
        var cluster = new JobCluster(4, QUORUM);
        NodeId leaving = cluster.id("n2");
        cluster.world.partition("n2");
        cluster.writeAtOne("n2");
        cluster.ask(new AdminOperation.RemoveNode(leaving));
        cluster.world.run(Duration.ofMinutes(2)); // longer than the pause after a failed move
        assertThat(cluster.holders(SHARD)).contains("n2");

        if (returns) cluster.world.partition();
        else cluster.ask(new AdminOperation.RemoveNode(leaving));

        cluster.await("n2 is removed", catalog -> catalog.isRemoved(leaving));
        if (returns) cluster.assertNothingIsLost("n4");
    }

    @Test
    void aQuorumTableOfSqlGivesEveryWriteItsQuorumAndHealsByItself() {
        var cluster = new JobCluster(3, RAFT);
        TableId table =
                cluster.client.createTable(
                        cluster.node("n1"), "sql.shop.table_1", JobCluster.policy(QUORUM));
        cluster.world.start("n4");
        cluster.set(HEALING);
        cluster.world.run(Duration.ofSeconds(2));
        cluster.world.partition("n3");
        for (String name : List.of("n1", "n3")) {
            NodeOutcome outcome =
                    cluster.client.ask(
                            cluster.node(name),
                            cluster.client
                                    .putRequest(table, "k", "v")
                                    .withReplicaCount(ReplicaCount.ONE));
            assertThat(outcome instanceof Outcome.Done).isEqualTo(name.equals("n1"));
        }
        assertThat(cluster.awaitJob(HealJob.KIND, Job::hasEnded).state()).isEqualTo(State.DONE);
    }

    @Test
    void aTableWithMajoritiesIsHealedOnceItsWriteQuorumIsTrusted() {
        var cluster = new JobCluster(4, QUORUM);
        cluster.set(HEALING);
        cluster.world.kill("n3");
        Job heal = awaitDecision(cluster);

        cluster.set("healing.trust_write_quorum=on");

        assertThat(cluster.awaitEnd(heal).state()).isEqualTo(State.DONE);
        cluster.assertNothingIsLost("n4");
    }

    @Test
    void healingWaitsForANodeThatCanTakeTheReplicas() {
        var cluster = new JobCluster(3, RAFT);
        cluster.set(HEALING);
        cluster.world.kill("n3");
        Job heal = awaitDecision(cluster);
        assertThat(heal.detail()).contains("start a new node");

        cluster.world.start("n4");

        assertThat(cluster.awaitEnd(heal).state()).isEqualTo(State.DONE);
        cluster.assertNothingIsLost("n4");
    }

    @Test
    void healingEndsIfTheNodeReturnsAndRunsTheJobItself() {
        var cluster = new JobCluster(3, RAFT);
        cluster.set(HEALING);
        cluster.world.kill("n3");
        Job heal = awaitDecision(cluster);
        cluster.world.start("n3");
        cluster.world.run(Duration.ofSeconds(3));

        cluster.start(new MoveLeader(ShardId.SYSTEM, cluster.id("n3")));

        assertThat(cluster.awaitEnd(heal).detail()).isEqualTo("the node has returned");
    }

    @Test
    void nothingIsHealedWhileOverAThirdOfTheNodesAreSilent() {
        var cluster = new JobCluster(5, RAFT);
        NodeId dead = cluster.id("n3");
        cluster.awaitEnd(cluster.start(new MoveReplica(SHARD, dead, cluster.id("n5"))));
        cluster.set(HEALING);
        cluster.world.kill("n3");
        cluster.world.kill("n5");

        assertThat(awaitDecision(cluster).detail())
                .contains("2 of 5 nodes are silent", "capstan node remove");
        assertThat(Jobs.ofKind(cluster.catalog(), MoveJob.KIND)).hasSize(1);

        cluster.ask(new AdminOperation.RemoveNode(dead));
        cluster.await(
                "n5 is healed", _ -> cluster.holders(SHARD).equals(List.of("n1", "n2", "n4")));
    }

    @Test
    void aNewLeaderOfTheSystemGroupWaitsTheWholeTime() {
        var cluster = new JobCluster(4, RAFT);
        cluster.awaitEnd(cluster.start(new MoveLeader(ShardId.SYSTEM, cluster.id("n1"))));
        cluster.set("healing=on node.replace_after=20s");
        cluster.world.kill("n3");
        cluster.world.run(Duration.ofSeconds(18));

        cluster.awaitEnd(cluster.start(new MoveLeader(ShardId.SYSTEM, cluster.id("n2"))));
        cluster.world.run(Duration.ofSeconds(18));

        assertThat(Jobs.ofKind(cluster.catalog(), HealJob.KIND)).isEmpty();
        cluster.awaitJob(HealJob.KIND, job -> job.state() == State.DONE);
    }

    @Test
    void onlyATableWithoutChosenReplicasGrowsWithTheSystemGroup() {
        TestCluster world = TestCluster.atNewestVersion(1);
        TestClient client = world.client();
        TestNode first = world.node("n1");
        TablePolicy single = JobCluster.policy("replicas=1");
        client.administer(
                first, ShardId.NONE, new ChangeSettings(new TreeMap<>(Map.of("balancing", "on"))));
        client.administer(
                first,
                ShardId.NONE,
                new AdminOperation.CreateGrowingTable(
                        new AdminOperation.CreateTable("grows", single)));
        client.createTable(first, "stays", single);
        TestNode second = world.start("n2");
        world.start("n3");
        world.run(Duration.ofSeconds(3));

        client.createTable(first, "makes_the_system_group_grow", TestCluster.policy(1));

        world.runUntil("it has three replicas", () -> second.votesInShards(3));
        assertThat(second.replicas()).containsKey(SHARD);
    }
}
