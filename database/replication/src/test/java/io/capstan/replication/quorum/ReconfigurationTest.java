package io.capstan.replication.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.actor.Timer;
import io.capstan.replication.merge.MerkleTree;
import io.capstan.replication.quorum.membership.DepartedReplicas;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.Watermark;
import io.capstan.replication.quorum.state.QuorumState;
import io.capstan.replication.quorum.state.StabilityTracker;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Replicas while the members change: 6 replaces 3.
final class ReconfigurationTest {
    private static final ShardDescriptor DURING =
            ReplicaHarness.SHARD.withMembers(
                    LongStream.of(1, 2, 3, 6).mapToObj(ReplicaHarness::member).toList(),
                    new Configuration(
                            new TreeSet<>(ReplicaHarness.ids(1, 2, 6)),
                            new TreeSet<>(ReplicaHarness.ids(1, 2, 3)),
                            new TreeSet<>(),
                            new TreeSet<>()));

    private static final Mutation PUT = new Mutation.Put(Bytes.utf8("k"), Bytes.utf8("v"));

    private static final ShardDescriptor AFTER = withVoters(1, 2, 6);

    /// Its coordinator still uses the earlier epoch, and counts this replica.
    @Test
    void aPendingWriteIsIncludedInTheComparisonWithANewReplica() {
        ReplicaHarness old = replica(3);
        old.receive(1, old.write(7, 1));
        old.receive(1, new QuorumMessage.NewDescriptor(DURING));
        old.receive(6, compare());
        old.sync();
        assertThat(old.takeSent())
                .extracting(ReplicaHarness.SentMessage::message)
                .filteredOn(QuorumMessage.DifferingRows.class::isInstance)
                .flatExtracting(message -> ((QuorumMessage.DifferingRows) message).rows())
                .hasSize(1);
    }

    @Test
    void aNewReplicaCountsOnceTheSyncedRowsAreDurable() {
        ReplicaHarness fresh = replica(6);
        syncWithAll(fresh);
        assertThat(fresh.calls).isEmpty();
        fresh.sync();
        assertThat(fresh.calls).hasSize(1);
    }

    /// The replica that left may have coordinated more writes after the new one compared its rows
    /// with it.
    @Test
    void departedReplicasAreRecoveredInTheNextEpoch() {
        ReplicaHarness fresh = replica(6);
        syncWithAll(fresh);
        fresh.sync();
        fresh.receive(1, new QuorumMessage.NewDescriptor(AFTER));
        fresh.sync();
        fresh.takeSent();
        fresh.receive(1, summary(fresh, new DotSet(), AFTER.epoch()));
        DotSet held = ((QuorumMessage.Summary) fresh.takeSent().getFirst().message()).held();
        assertThat(DepartedReplicas.isHeld(held, DURING.epoch())).isTrue();
        assertThat(DepartedReplicas.isHeld(held, AFTER.epoch())).isFalse();
    }

    /// There may be members that it does not know, and that lack what all others hold.
    @Test
    void summariesOfALaterEpochMakeNothingStable() {
        ReplicaHarness behind = replica(2);
        QuorumMessage.Write write = behind.write(7, 1);
        behind.receive(1, write);
        behind.sync();
        DotSet held = new DotSet();
        write.merge().mutations().forEach(held::add);
        for (long other : List.of(1L, 3L)) behind.receive(other, summary(behind, held, 2));
        assertThat(behind.stable).isEqualTo(VectorClock.EMPTY);
        for (long other : List.of(1L, 3L)) behind.receive(other, summary(behind, held, 1));
        assertThat(behind.stable).isEqualTo(held.contiguous());
    }

    /// Otherwise its deletions would never be removed.
    @Test
    void mutationsOfASoleReplicaAreStable() {
        ReplicaHarness only = replica(1);
        only.receive(2, new QuorumMessage.NewDescriptor(withVoters(1)));
        for (int i = 1; i <= StabilityTracker.CHECK_EVERY; i++) {
            only.request(only.writeRequest(ReplicaCount.ONE, PUT));
            only.sync();
        }
        assertThat(only.stable.counts()).isNotEmpty();
    }

    /// Otherwise the others would not learn of the mutation before the next write.
    @Test
    void aReplicaWithPendingWritesSendsAnotherSummary() {
        ReplicaHarness busy = replica(2);
        busy.receive(1, busy.write(7, 1));
        for (long other : List.of(1L, 3L)) busy.receive(other, summary(busy, new DotSet(), 1));
        busy.sync();
        busy.takeSent();
        busy.fire(QuorumState.SUMMARY);
        assertThat(busy.takeSent())
                .extracting(ReplicaHarness.SentMessage::to)
                .containsExactly(1L, 3L);
    }

    private static ShardDescriptor withVoters(long... voters) {
        return DURING.withMembers(
                LongStream.of(voters).mapToObj(ReplicaHarness::member).toList(),
                Configuration.ofVoters(ReplicaHarness.ids(voters)));
    }

    private static ReplicaHarness replica(long number) {
        ReplicaHarness replica = new ReplicaHarness(number, Map.of());
        replica.fire(Timer.START);
        replica.sync();
        replica.takeSent();
        return replica;
    }

    private static QuorumMessage compare() {
        List<MerkleTree.Range> all = List.of(new MerkleTree.Range(Bytes.EMPTY, 0));
        return new QuorumMessage.CompareRanges(1, DURING.epoch(), Bytes.EMPTY, all, false);
    }

    private static QuorumMessage summary(ReplicaHarness at, DotSet held, long epoch) {
        Watermark mark = new Watermark(VectorClock.EMPTY, HybridTime.ZERO, at.now(), epoch);
        return new QuorumMessage.Summary(held, mark, true);
    }

    /// Compares with all other members, which hold one row. The copied rows are not durable yet.
    private static void syncWithAll(ReplicaHarness fresh) {
        fresh.receive(1, new QuorumMessage.NewDescriptor(DURING));
        fresh.sync();
        fresh.takeSent();
        for (int member = 1; member <= 3; member++) {
            fresh.fire(QuorumState.COMPARE);
            ReplicaHarness.SentMessage asked = fresh.takeSent().getLast();
            QuorumMessage.Write held = fresh.write(1, 1);
            long ask = ((QuorumMessage.CompareRanges) asked.message()).correlationId();
            fresh.receive(
                    asked.to(),
                    new QuorumMessage.DifferingRows(
                            ask, new DotSet(), false, held.merge().rows(), Bytes.EMPTY));
        }
    }
}
