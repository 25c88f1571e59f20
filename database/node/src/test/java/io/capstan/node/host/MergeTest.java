package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.Job;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.harness.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MergeTest {
    private final BoundsCluster cluster = new BoundsCluster();
    private final TestCluster world = cluster.world;

    MergeTest() {
        cluster.run(cluster.splitAt("m"));
        cluster.writeAll("second");
    }

    @Test
    void aNodeThatWasDownCatchesUpWithMergesAndSplits() {
        world.kill("n3");
        cluster.run(cluster.mergeFirstTwo());
        cluster.put("x", "third");
        cluster.run(cluster.splitAt("s"));
        cluster.put("p", "fourth");

        world.start("n3");

        assertThat(cluster.ranges()).containsExactly("..s", "s..");
        cluster.assertWhole();
    }

    @Test
    void aRepeatedRequestMergesNoFurtherShard() {
        cluster.run(cluster.splitAt("s"));
        AdminOperation request = cluster.mergeFirstTwo();
        cluster.run(request);
        assertThat(cluster.ask(request)).isInstanceOf(Refusal.class);
        assertThat(cluster.ranges()).containsExactly("..s", "s..");
    }

    @Test
    void writesThatMeetTheFrozenShardReachTheMergedOne() {
        Job job = cluster.start(cluster.mergeFirstTwo());
        for (int i = 0; i < 20; i++) cluster.put("x" + i, "during");
        assertThat(cluster.await(job).state()).isEqualTo(Job.State.DONE);
        cluster.assertWhole();
    }

    @Test
    void theRightShardMayHoldUpToFourMebibytes() {
        for (int i = 0; i < 4; i++) cluster.put("x", "v".repeat(1_000_000));
        cluster.run(cluster.mergeFirstTwo());
        cluster.run(cluster.splitAt("m"));
        cluster.put("x", "v".repeat(1_000_000));
        Job job = cluster.await(cluster.start(cluster.mergeFirstTwo()));
        assertThat(job.state()).isEqualTo(Job.State.FAILED);
        assertThat(job.detail()).contains("too large", "4 MiB");
        cluster.writeAll("third");
    }

    @Test
    void theRightShardIsThawedIfTheLeftOneChangesItsMembersFirst() {
        ShardDescriptor left = cluster.shards().getFirst();
        var remove =
                new AdminOperation.MemberChange.Remove(
                        left.members().stream()
                                .filter(member ->
                                        !member.node()
                                                .equals(
                                                        world.node(world.leaderOf(left.shard()))
                                                                .id()))
                                .findFirst()
                                .orElseThrow()
                                .replica());
        Request change =
                cluster.request(
                        cluster.table,
                        new AdminOperation.ChangeMembers(left.epoch(), List.of(remove)));
        ShardId right = cluster.shards().getLast().shard();
        Job job = cluster.start(cluster.mergeFirstTwo());
        world.runUntil(
                "the right shard is frozen",
                () ->
                        world.nodes().stream()
                                .flatMap(node -> node.host().status().replicas().stream())
                                .anyMatch(each ->
                                        each.address().shard().equals(right)
                                                && each.descriptor().epoch() == 1_001));
        cluster.client.ask(cluster.node(), change.withShard(left.shard(), left.epoch()));

        assertThat(cluster.await(job).state()).isEqualTo(Job.State.FAILED);
        world.run(Duration.ofSeconds(1));
        assertThat(cluster.ranges()).containsExactly("..m", "m..");
        cluster.writeAll("third");
    }

    @Test
    void aTableWithFewerShardsThanItBeganWithCanBeDropped() {
        var table = cluster.client.createTable(cluster.node(), "u", TestCluster.policy(2));
        ShardDescriptor left = cluster.shardsOf(table).getFirst();
        cluster.run(new AdminOperation.MergeShards(table, left.shard(), left.range().until()));
        assertThat(cluster.ask(new AdminOperation.DropTable("u"))).isInstanceOf(Outcome.Done.class);
        assertThat(cluster.shardsOf(table)).isEmpty();
    }
}
