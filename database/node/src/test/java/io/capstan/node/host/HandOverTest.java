package io.capstan.node.host;

import static io.capstan.node.host.JobCluster.QUORUM;
import static io.capstan.node.host.JobCluster.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.Job;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.Outcome;
import io.capstan.node.control.job.HealJob;
import io.capstan.node.control.job.ReplicaMove;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica of a leaderless table leaves only with its writes, whoever has begun the change.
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
}
