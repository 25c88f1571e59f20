package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.Job;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.node.harness.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Splits and merges one table again and again, with a crash a little later each time.
class BoundsCrashTest {
    /// Every message, sync and flush takes a millisecond; `-Dcrash.step=1` tries each of them.
    private static final int STEP_MILLIS = Integer.getInteger("crash.step", 11);

    enum Victim {
        RUNNER_OF_JOBS,
        LEADER_OF_LAST_SHARD,
        ALL_NODES
    }

    private final BoundsCluster cluster = new BoundsCluster();
    private final TestCluster world = cluster.world;

    @ParameterizedTest
    @EnumSource
    void noCrashLosesAWriteOrLeavesAShardFrozen(Victim victim) {
        boolean interrupted = true;
        for (int millis = STEP_MILLIS; interrupted; millis += STEP_MILLIS) {
            interrupted = crashDuring(cluster.splitAt("m"), victim, millis);
            assertThat(cluster.ranges()).containsExactly("..m", "m..");
            interrupted |= crashDuring(cluster.mergeFirstTwo(), victim, millis);
            if (cluster.ranges().size() > 1) cluster.run(cluster.mergeFirstTwo());
            assertThat(cluster.ranges()).containsExactly("..");
        }
    }

    /// Returns whether the crash came before every node had the new shards.
    private boolean crashDuring(AdminOperation operation, Victim victim, int millis) {
        List<String> victims =
                switch (victim) {
                    case RUNNER_OF_JOBS -> List.of(world.leaderOf(ShardId.SYSTEM));
                    case LEADER_OF_LAST_SHARD ->
                            List.of(world.leaderOf(cluster.shards().getLast().shard()));
                    case ALL_NODES -> List.of("n1", "n2", "n3");
                };
        int replicas = cluster.node().replicas().size();
        Job job = cluster.start(operation);
        world.run(Duration.ofMillis(millis));
        boolean early = world.nodes().stream().anyMatch(node -> node.replicas().size() == replicas);

        victims.forEach(world::kill);
        if (victim != Victim.ALL_NODES) world.run(Duration.ofSeconds(3));
        cluster.startAll(victims);
        cluster.await(job);
        cluster.assertWhole();
        cluster.writeAll("after job " + job.id());
        return early;
    }
}
