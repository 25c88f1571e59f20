package io.capstan.node.host;

import static io.capstan.node.host.JobCluster.QUORUM;
import static io.capstan.node.host.JobCluster.RAFT;
import static io.capstan.node.host.JobCluster.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.Job.State;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.AdminOperation.MoveLeader;
import io.capstan.core.request.AdminOperation.MoveReplica;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Jobs that move a replica or the leadership, and what every job can do.
class MoveJobTest {
    private static Job move(JobCluster cluster) {
        return cluster.start(new MoveReplica(SHARD, cluster.id("n3"), cluster.id("n4")));
    }

    /// The new replica cannot be created while its store flushes nothing.
    private static Job stuckMove(JobCluster cluster) {
        cluster.node("n4").stallFlushes(true);
        Job job = move(cluster);
        cluster.await("n4 is a member", _ -> cluster.holders(SHARD).contains("n4"));
        return job;
    }

    private static void assertIsBackOnFounders(JobCluster cluster) {
        assertThat(cluster.holders(SHARD)).containsExactly("n1", "n2", "n3");
        assertThat(cluster.shard().configuration().isJoint()).isFalse();
        assertThat(Jobs.isClaimed(cluster.catalog(), SHARD)).isFalse();
        cluster.write(2);
        cluster.assertNothingIsLost("n3");
    }

    /// Each round moves the replica once, and kills the runner one change of the catalog later than
    /// the round before.
    @ParameterizedTest
    @ValueSource(strings = {RAFT, QUORUM})
    void aMoveSurvivesTheCrashOfItsRunnerAtEveryStep(String options) {
        var cluster = new JobCluster(4, options);
        for (int step = 0; step < 6; step++) {
            String from = step % 2 == 0 ? "n3" : "n4";
            String to = step % 2 == 0 ? "n4" : "n3";
            Job job = cluster.start(new MoveReplica(SHARD, cluster.id(from), cluster.id(to)));
            TestNode runner = cluster.node(cluster.world.leaderOf(ShardId.SYSTEM));
            long version = runner.host().status().catalogVersion() + step;
            for (int millis = 0;
                    millis < 1_000 && runner.host().status().catalogVersion() < version;
                    millis++) cluster.world.run(Duration.ofMillis(1));
            cluster.world.kill(runner.name);
            cluster.world.run(Duration.ofSeconds(1));
            cluster.world.start(runner.name);
            cluster.world.runUntil("it serves", () -> runner.host().waitsFor().isEmpty());
            cluster.write(2);

            assertThat(cluster.awaitEnd(job).state()).isEqualTo(State.DONE);
            assertThat(cluster.holders(SHARD)).containsExactly("n1", "n2", to);
            cluster.assertNothingIsLost(to);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {RAFT, QUORUM})
    void cancellingRemovesTheNewReplica(String options) {
        var cluster = new JobCluster(4, options);
        Job job = stuckMove(cluster);
        cluster.write(2);

        cluster.control(job, ControlJob.Action.CANCEL);

        assertThat(cluster.awaitEnd(job).state()).isEqualTo(State.CANCELLED);
        assertIsBackOnFounders(cluster);
    }

    @ParameterizedTest
    @ValueSource(strings = {RAFT, QUORUM})
    void aMoveFailsIfItsTargetDies(String options) {
        var cluster = new JobCluster(4, options);
        Job job = stuckMove(cluster);

        cluster.world.kill("n4");

        assertThat(cluster.awaitEnd(job).state()).isEqualTo(State.FAILED);
        assertThat(cluster.now(job).detail()).startsWith("node n4 is not alive");
        assertIsBackOnFounders(cluster);
    }

    @Test
    void aMoveFailsIfTheDiskOfItsTargetIsFull() {
        var cluster = new JobCluster(4, RAFT);
        cluster.node("n4").disk.setFreeBytes(8 << 20);
        cluster.world.run(Duration.ofSeconds(1));

        Job job = cluster.awaitEnd(move(cluster));

        assertThat(job.state()).isEqualTo(State.FAILED);
        assertThat(job.detail()).startsWith("the disk of node n4 is full");
        assertIsBackOnFounders(cluster);
    }

    @Test
    void aPausedMoveFailsIfItFillsTheDiskOfItsTarget() {
        var cluster = new JobCluster(4, RAFT);
        Job job = stuckMove(cluster);
        cluster.control(job, ControlJob.Action.PAUSE);

        cluster.node("n4").disk.setFreeBytes(8 << 20);

        assertThat(cluster.awaitEnd(job).detail()).startsWith("the disk of node n4 is full");
        cluster.node("n4").stallFlushes(false);
        assertIsBackOnFounders(cluster);
    }

    @Test
    void aShardThatCannotFitIsNotCopied() {
        var cluster = new JobCluster(4, RAFT);
        cluster.set("splitting=on");
        cluster.write(200);
        cluster.node("n4").disk.setTotalBytes(4_000);
        long epoch = cluster.shard().epoch();

        Job job = cluster.awaitEnd(move(cluster));

        assertThat(job.state()).isEqualTo(State.FAILED);
        assertThat(job.detail()).startsWith("the disk of node n4 has 0.0 MiB free, and the shard");
        assertThat(cluster.shard().epoch()).isEqualTo(epoch);
        cluster.node("n4").disk.setTotalBytes(400_000);
        assertThat(cluster.awaitEnd(move(cluster)).state()).isEqualTo(State.DONE);
    }

    @Test
    void aPausedJobKeepsItsShardAndTakesNoStep() {
        var cluster = new JobCluster(4, RAFT);
        Job job = stuckMove(cluster);

        cluster.control(job, ControlJob.Action.PAUSE);
        cluster.world.run(Duration.ofSeconds(6));
        cluster.node("n4").stallFlushes(false);
        cluster.world.run(Duration.ofSeconds(3));

        assertThat(cluster.shard().configuration().learners()).hasSize(1);
        assertThat(move(cluster).id()).isEqualTo(job.id());
        assertThat(cluster.refusal(new MoveLeader(SHARD, cluster.id("n1"))))
                .startsWith("job 1 is changing shard s2 of carts");
        cluster.control(job, ControlJob.Action.RESUME);
        assertThat(cluster.awaitEnd(job).state()).isEqualTo(State.DONE);
        assertThat(cluster.refusal(new ControlJob(job.id(), ControlJob.Action.CANCEL)))
                .contains("has ended");
    }

    @Test
    void aMoveGivesWayToTheRemovalOfANodeAndSharesItsCounter() {
        var cluster = new JobCluster(5, RAFT);
        Job job = stuckMove(cluster);

        cluster.ask(new AdminOperation.ReplaceNode(cluster.id("n2"), cluster.id("n5")));

        assertThat(cluster.awaitEnd(job).detail()).isEqualTo("node n2 is being removed");
        cluster.await("n2 is removed", catalog -> catalog.isRemoved(cluster.id("n2")));
        assertThat(cluster.holders(SHARD)).containsExactly("n1", "n3", "n5");
        assertThat(cluster.refusal(new ControlJob(2, ControlJob.Action.PAUSE)))
                .startsWith("job 2 has ended already");
    }

    @Test
    void droppingTheTableEndsTheMove() {
        var cluster = new JobCluster(4, RAFT);
        Job job = stuckMove(cluster);

        cluster.ask(new AdminOperation.DropTable("carts"));

        assertThat(cluster.awaitEnd(job).detail()).isEqualTo("the table was dropped");
    }

    @Test
    void leadershipMovesAndOnlyTheLatestJobsAreKept() {
        var cluster = new JobCluster(3, RAFT);
        for (int i = 0; i < 35; i++) {
            // Every other job finds its work done.
            String leader = "n" + (1 + i / 2 % 3);
            Job job = cluster.awaitEnd(cluster.start(new MoveLeader(SHARD, cluster.id(leader))));
            assertThat(job.state()).isEqualTo(State.DONE);
            assertThat(cluster.world.leaderOf(SHARD)).isEqualTo(leader);
        }
        assertThat(Jobs.all(cluster.catalog()))
                .hasSize(33)
                .first()
                .extracting(Job::id)
                .isEqualTo(3L);
    }
}
