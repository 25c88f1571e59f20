package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.Standstills;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.AdminOperation.MoveReplica;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StandstillTest {
    private final JobCluster cluster = new JobCluster(4, JobCluster.RAFT);

    private Standstills after(int seconds) {
        cluster.world.run(Duration.ofSeconds(seconds));
        return Standstills.in(cluster.catalog().rows());
    }

    /// The new replica cannot be created while its store flushes nothing.
    private Job stuckMove() {
        cluster.node("n4").stallFlushes(true);
        return cluster.start(new MoveReplica(JobCluster.SHARD, cluster.id("n3"), cluster.id("n4")));
    }

    @Test
    void aJobSaysThatItStandsStillUntilItGetsOnAlsoUnderANewLeader() {
        Job move = stuckMove();
        assertThat(after(55).rows()).isEmpty();
        Instant since = after(10).ofJob(move.id()).orElseThrow();
        String leader = cluster.world.leaderOf(ShardId.SYSTEM);
        cluster.world.kill(leader);
        cluster.world.start(leader);
        assertThat(after(10).ofJob(move.id())).contains(since);
        cluster.node("n4").stallFlushes(false);
        assertThat(cluster.awaitEnd(move).state()).isEqualTo(Job.State.DONE);
        assertThat(after(3).rows()).isEmpty();
    }

    @Test
    void theTimeOfAPauseDoesNotCount() {
        Job move = stuckMove();
        assertThat(after(30).rows()).isEmpty();
        cluster.control(move, ControlJob.Action.PAUSE);
        assertThat(after(70).rows()).isEmpty();
        cluster.control(move, ControlJob.Action.RESUME);
        assertThat(after(50).rows()).isEmpty();
    }

    @Test
    void aRemovalHasTheSameRule() {
        cluster.node("n4").stallFlushes(true);
        assertThat(cluster.ask(new AdminOperation.RemoveNode(cluster.id("n3"))))
                .isInstanceOf(Outcome.Done.class);
        long id = cluster.catalog().jobs().iterator().next().id();
        assertThat(after(65).ofJob(id)).isPresent();
    }

    @Test
    void aChangeOfAPolicyHasTheSameRule() {
        TableEntry table = cluster.catalog().table(cluster.shard().table()).orElseThrow();
        cluster.node("n4").stallFlushes(true);
        var alter =
                new AdminOperation.AlterTable(
                        table.name(),
                        table.policy(),
                        table.policy().toBuilder().replicas(4).build());
        assertThat(cluster.ask(alter)).isInstanceOf(Outcome.Done.class);
        assertThat(after(65).ofAlteration(table.id())).isPresent();
    }

    private void saveSink(long reachedMillis, StandingJob.Hold hold) {
        var checkpoint =
                new StandingJob.Checkpoint(Bytes.EMPTY, HybridTime.ofMillis(reachedMillis), hold);
        var sink =
                new StandingJob(
                        "sink",
                        "s",
                        1,
                        "ann",
                        Bytes.EMPTY,
                        Bytes.EMPTY,
                        1,
                        checkpoint,
                        JobNote.of(""),
                        StandingJob.Growth.NONE);
        var put = new Mutation.Put(sink.key(), StandingJob.CODEC.encode(sink));
        cluster.client.sendAsNode(
                cluster.node(cluster.world.leaderOf(ShardId.SYSTEM)),
                cluster.client
                        .request(
                                TableId.SYSTEM,
                                Consistency.LINEARIZABLE,
                                tag -> new Command.ConditionalWrite(tag, List.of(), List.of(put)))
                        .withShard(ShardId.SYSTEM, 0));
    }

    @Test
    void aRunnerThatHangsNeedNotReportItAndAnIdleOneIsNotBlamed() {
        cluster.world.nodes().forEach(node -> node.host().jobLeases().takeStandingJobs());
        saveSink(1, StandingJob.Hold.NONE);
        assertThat(after(65).rows()).isEmpty();
        var hold =
                new StandingJob.Hold(HybridTime.ofMillis(1), Duration.ofHours(1), List.of("carts"));
        saveSink(1, hold);
        assertThat(after(65).rows()).hasSize(1);
        saveSink(2, hold);
        assertThat(after(3).rows()).isEmpty();
    }
}
