package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.Job;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.node.control.job.NodeStates;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The removal of n3, whose only possible successor has a full disk at first.
class RemovalJobTest {
    private final JobCluster cluster = new JobCluster(4, JobCluster.RAFT);

    @BeforeEach
    void theRemovalWaitsForTheDisk() {
        cluster.node("n4").disk.setFreeBytes(8 << 20);
        cluster.world.run(Duration.ofSeconds(1));
        cluster.ask(new AdminOperation.RemoveNode(cluster.id("n3")));
        cluster.await(
                "the reason",
                catalog ->
                        catalog.jobOn(cluster.id("n3"))
                                .orElseThrow()
                                .detail()
                                .contains("the disk of node n4 is full"));
    }

    @Test
    void aPausedRemovalMovesNothingUntilItIsResumed() {
        assertNothingMovesAfter(ControlJob.Action.PAUSE);

        cluster.start(new ControlJob(1, ControlJob.Action.RESUME));

        cluster.await("the removal", catalog -> catalog.isRemoved(cluster.id("n3")));
        cluster.assertNothingIsLost("n4");
    }

    @Test
    void aPausedRemovalLetsAnotherNodeOfItsShardsBeHealed() {
        assertNothingMovesAfter(ControlJob.Action.PAUSE);
        cluster.set("healing=on node.replace_after=1s");
        cluster.world.kill("n2");
        cluster.awaitJob("heal", Job::hasEnded);
        assertThat(cluster.holders(JobCluster.SHARD)).containsExactly("n1", "n3", "n4");
        cluster.world.start("n5");
        cluster.start(new ControlJob(1, ControlJob.Action.RESUME));
        cluster.await("the removal", catalog -> catalog.isRemoved(cluster.id("n3")));
        cluster.assertNothingIsLost("n5");
    }

    @Test
    void aCancelledRemovalLeavesTheNodeAMember() {
        assertNothingMovesAfter(ControlJob.Action.CANCEL);

        assertThat(NodeStates.takesReplicas(cluster.catalog(), cluster.id("n3"))).isTrue();
        assertThat(cluster.refusal(new ControlJob(1, ControlJob.Action.RESUME)))
                .contains("has ended");
    }

    private void assertNothingMovesAfter(ControlJob.Action action) {
        cluster.start(new ControlJob(1, action));
        cluster.node("n4").disk.setFreeBytes(1L << 40);
        cluster.world.run(Duration.ofSeconds(40));
        assertThat(cluster.holders(JobCluster.SHARD)).containsExactly("n1", "n2", "n3");
    }
}
