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
    /// Every message, sync and flush takes a millisecond; `-Dcrash.points=40` tries each of them.
    private static final int POINTS = Integer.getInteger("crash.points", 3);

    /// From the start of the job until all nodes have the new shards.
    private static final int SPLIT_MILLIS = 8;

    private static final int MERGE_MILLIS = 40;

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
        for (int point = 1; point <= POINTS; point++) {
            crashDuring(cluster.splitAt("m"), victim, SPLIT_MILLIS * point / POINTS);
            assertThat(cluster.ranges()).containsExactly("..m", "m..");
            crashDuring(cluster.mergeFirstTwo(), victim, MERGE_MILLIS * point / (POINTS + 1));
            assertThat(cluster.ranges()).containsExactly("..");
        }
    }

    private void crashDuring(AdminOperation operation, Victim victim, int millis) {
        List<String> victims =
                switch (victim) {
                    case RUNNER_OF_JOBS -> List.of(world.leaderOf(ShardId.SYSTEM));
                    case LEADER_OF_LAST_SHARD ->
                            List.of(world.leaderOf(cluster.shards().getLast().shard()));
                    case ALL_NODES -> List.of("n1", "n2", "n3");
                };
        Job job = cluster.start(operation);
        world.run(Duration.ofMillis(millis));

        victims.forEach(world::kill);
        if (victim != Victim.ALL_NODES) world.run(Duration.ofSeconds(3));
        cluster.startAll(victims);
        cluster.await(job);
        cluster.assertWhole();
        cluster.writeAll("after job " + job.id());
    }
}
