package io.capstan.node.host;

import static io.capstan.node.host.JobCluster.QUORUM;
import static io.capstan.node.host.JobCluster.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.Job.State;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.AdminOperation.MoveReplica;
import io.capstan.core.request.Outcome;
import io.capstan.node.control.job.HealJob;
import io.capstan.node.control.job.ReplicaMove;
import io.capstan.node.harness.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica leaves only with its writes, whoever has begun the change.
@Tag("slow")
class HandOverTest {
    private static final String MULTI_PRIMARY = "replication=multi_primary conflict=lww";

    /// Only `n2` holds a write, and it is cut off.
    private static JobCluster withOnlyCopyOnN2(String options) {
        var cluster = new JobCluster(4, options);
        cluster.world.partition("n2");
        cluster.writeAtOne("n2");
        return cluster;
    }

    private static TestCluster atVersion(int version) {
        var world = new TestCluster(3);
        world.awaitCatalog();
        world.run(Duration.ofSeconds(3));
        var raise = new AdminOperation.RaiseVersion(version);
        assertThat(world.client().administer(world.node("n1"), ShardId.NONE, raise))
                .isInstanceOf(Outcome.Done.class);
        world.run(Duration.ofSeconds(3));
        return world;
    }

    /// A move's request that arrives after its job has ended has the same effect.
    private static void replaceN2WithoutJob(JobCluster cluster) {
        var change =
                ReplicaMove.ofLeaderless(
                        cluster.shard(), cluster.id("n2"), cluster.id("n4"), false);
        assertThat(cluster.client.administer(cluster.node("n1"), SHARD, change.orElseThrow()))
                .isInstanceOf(Outcome.Done.class);
        cluster.world.run(Duration.ofSeconds(20));
    }

    private static void awaitReplacement(JobCluster cluster) {
        cluster.await("n2's replica has left", _ -> !cluster.holders(SHARD).contains("n2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {QUORUM, MULTI_PRIMARY})
    void aChangeOfMembersWithoutAJobWaitsForTheSilentReplica(String options) {
        var cluster = withOnlyCopyOnN2(options);
        replaceN2WithoutJob(cluster);

        cluster.world.partition();

        awaitReplacement(cluster);
        cluster.assertNothingIsLost("n4");
    }

    @Test
    void cancellingARemovalGivesUpNoWrite() {
        var cluster = withOnlyCopyOnN2(QUORUM);
        cluster.ask(new AdminOperation.RemoveNode(cluster.id("n2")));
        cluster.world.run(Duration.ofMinutes(1)); // longer than the pause after a failed move
        long removal = cluster.catalog().jobOn(cluster.id("n2")).orElseThrow().id();

        assertThat(cluster.ask(new ControlJob(removal, ControlJob.Action.CANCEL)))
                .isInstanceOf(Outcome.Done.class);
        cluster.write(1);
        cluster.world.run(Duration.ofSeconds(20));
        cluster.world.partition();

        awaitReplacement(cluster);
        cluster.assertNothingIsLost("n4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDecisionEndsTheWaitOfAnIdleShard(boolean removes) {
        var cluster = withOnlyCopyOnN2(QUORUM);
        replaceN2WithoutJob(cluster);
        cluster.set("healing=on node.replace_after=5s");
        cluster.awaitJob(HealJob.KIND, Job::needsDecision);

        if (removes) cluster.ask(new AdminOperation.RemoveNode(cluster.id("n2")));
        else cluster.set("healing.trust_write_quorum=on");

        awaitReplacement(cluster);
    }

    /// From cluster version 15 on, another node relays.
    @ParameterizedTest
    @ValueSource(strings = {QUORUM, MULTI_PRIMARY})
    void aMoveNamesTheNodeThatOnlyItsTargetCannotReach(String options) {
        var cluster = new JobCluster(atVersion(14), 4, options);
        cluster.world.cut("n2", "n4");
        Job move = cluster.start(new MoveReplica(SHARD, cluster.id("n2"), cluster.id("n4")));
        cluster.world.run(Duration.ofSeconds(20));
        Job waiting = cluster.now(move);
        assertThat(waiting.detail()).startsWith("waiting for node n2, which n4 cannot reach");
        cluster.world.run(Duration.ofSeconds(5));
        assertThat(cluster.now(move)).isEqualTo(waiting);

        cluster.world.repairLinks();

        assertThat(cluster.awaitEnd(move).state()).isEqualTo(State.DONE);
    }

    @Test
    void healingAsksForADecisionIfOnlyTheDeadPrimaryIsInSync() {
        var cluster = new JobCluster(4, "replication=primary_backup replicas=2 min_in_sync=1");
        String primary = cluster.world.leaderOf(SHARD);
        List<String> backups = new ArrayList<>(cluster.holders(SHARD));
        backups.remove(primary);
        cluster.world.kill(backups.getFirst());
        cluster.world.run(Duration.ofSeconds(10));
        cluster.write(1);
        cluster.world.kill(primary);
        cluster.world.start(backups.getFirst());
        cluster.world.run(Duration.ofSeconds(10));

        cluster.set("healing=on node.replace_after=5s");

        assertThat(cluster.awaitJob(HealJob.KIND, Job::needsDecision).detail())
                .contains("table 'carts' has a shard without a quorum");
    }

    @Test
    void aRemovalNamesADeadNodeThatIsLeavingItsShardToo() {
        var cluster = new JobCluster(5, QUORUM);
        NodeId leaving = cluster.id("n3");
        cluster.world.partition("n2");
        replaceN2WithoutJob(cluster);

        cluster.ask(new AdminOperation.RemoveNode(leaving));
        cluster.world.run(Duration.ofSeconds(20));

        assertThat(cluster.catalog().jobOn(leaving).orElseThrow().detail())
                .startsWith("waiting for node n2");
    }

    @Test
    void aRemovalNamesAnotherDeadNodeThatItWaitsFor() {
        var cluster = new JobCluster(5, QUORUM + " write_quorum=one");
        NodeId leaving = cluster.id("n2");
        cluster.world.kill("n3");
        cluster.world.run(Duration.ofSeconds(5));

        cluster.ask(new AdminOperation.RemoveNode(leaving));
        cluster.world.run(Duration.ofSeconds(10));

        assertThat(cluster.catalog().jobOn(leaving).orElseThrow().detail())
                .startsWith("waiting for node n3");
    }
}
