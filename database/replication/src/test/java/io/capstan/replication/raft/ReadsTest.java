package io.capstan.replication.raft;

import static io.capstan.replication.raft.TestGroup.r;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.replication.log.Leader;
import io.capstan.replication.log.Lease;
import io.capstan.replication.log.LogMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Reads at every level. Raft thesis chapter 6.4.
final class ReadsTest {
    private static final Consistency NEW = Consistency.LINEARIZABLE;

    private static TestGroup groupWithLeader() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        group.put(1, "a");
        group.advance(Duration.ofMillis(250));
        group.network.clear();
        return group;
    }

    private static TestGroup groupWithoutLeases() {
        TestGroup group = TestGroup.of(TestOptions.with(o -> o.leases = false), 3);
        group.elect(1);
        group.put(1, "a");
        group.runUntilIdle();
        return group;
    }

    @Test
    void aLeaderUnderItsLeaseServesAtOnce() {
        TestGroup group = groupWithLeader();
        var read = group.read(1, NEW);
        assertThat(group.network).isEmpty();
        assertThat(group.served(read).getFirst().state()).containsExactly("a");
    }

    @Test
    void anExpiredLeaseIsNotServedFrom() {
        TestGroup group = groupWithLeader();
        group.partition(1L);
        group.nanos += group.options.electionTimeout().toNanos() - 10_000_000;
        var read = group.read(1, NEW);
        group.runUntilIdle();
        assertThat(group.served(read)).isEmpty();
    }

    @Test
    void aLeaseEndsBeforeAnotherCanBeElectedEvenWhereClocksDrift() {
        Lease lease = new Lease(1_000_000_000, 0.01);
        lease.confirm(lease.begin(at(5, 0)));
        assertThat(lease.holds(at(985, 979))).isTrue();
        assertThat(lease.holds(at(986, 979))).isFalse();
    }

    /// The monotonic clock has stood still, and another leader may have been elected meanwhile.
    @Test
    void aLeaseIsOverAfterTheMachineWasSuspended() {
        Lease lease = new Lease(1_000_000_000, 0);
        lease.confirm(lease.begin(at(0, 5_000)));
        assertThat(lease.holds(at(10, 5_010))).isTrue();
        assertThat(lease.holds(at(11, 6_000))).isFalse();
    }

    @Test
    void aWallClockThatIsSetCostsNoMoreThanTheLeaseUntilTheNextRound() {
        Lease lease = new Lease(1_000_000_000, 0);
        lease.confirm(lease.begin(at(0, 5_000)));
        assertThat(lease.holds(at(10, 90_000))).isFalse();
        lease.confirm(lease.begin(at(20, 90_010)));
        assertThat(lease.holds(at(30, 90_020))).isTrue();
        assertThat(lease.holds(at(1_019, 3_000))).isTrue();
        assertThat(lease.holds(at(1_020, 3_000))).isFalse();
    }

    /// What the monotonic and the wall clock show, in milliseconds.
    private static CurrentTime at(long monotonicMillis, long wallMillis) {
        return new CurrentTime(
                monotonicMillis * 1_000_000,
                TimeInterval.around(wallMillis, 250),
                HybridTime.ofMillis(wallMillis));
    }

    @Test
    void aLeaseCountsFromTheBeginningOfTheRoundNotFromItsAnswer() {
        Lease lease = new Lease(1_000_000_000, 0);
        long answered = lease.begin(at(0, 0));
        lease.begin(at(900, 900));
        lease.confirm(answered);
        assertThat(lease.holds(at(999, 999))).isTrue();
        assertThat(lease.holds(at(1_000, 999))).isFalse();
    }

    @Test
    void theLeaseIsVoidOnceATransferIsSentAndStaysVoid() {
        TestGroup group = groupWithLeader();
        group.administer(1, new AdminOperation.TransferLeadership(r(2)));
        group.drop(letter -> letter.message() instanceof LogMessage.TimeoutNow);
        group.advance(Duration.ofMillis(1500));
        assertThat(group.get(1).leads()).isTrue();
        group.partition(1L);
        var read = group.read(1, NEW);
        group.runUntilIdle();
        assertThat(group.served(read)).isEmpty();
        group.heal();
        group.advance(Duration.ofMillis(200));
        assertThat(group.served(read)).hasSize(1);
    }

    @Test
    void aReadWithoutALeaseWaitsForARoundThatBeganAfterIt() {
        TestGroup group = groupWithoutLeases();
        var read = group.read(1, NEW);
        assertThat(group.served(read)).isEmpty();
        group.runUntilIdle();
        assertThat(group.served(read)).hasSize(1);
    }

    @Test
    void aLateAnswerOfAnEarlierRoundConfirmsNoLaterRead() {
        TestGroup group = groupWithoutLeases();
        group.get(1).fire("heartbeat");
        long round = ((Leader) group.get(1).raft().role).lease.lastRound();
        var read = group.read(1, NEW);
        for (long id : new long[] {2, 3})
            group.get(1)
                    .receive(
                            group.addressOf(r(id)),
                            new LogMessage.HeartbeatResponse(1, round, 2, 2, false));
        assertThat(group.served(read)).isEmpty();
        group.runUntilIdle();
        assertThat(group.served(read)).hasSize(1);
    }

    @Test
    void manyReadsShareARound() {
        TestGroup group = groupWithoutLeases();
        Leader leader = (Leader) group.get(1).raft().role;
        long before = leader.lease.lastRound();
        for (int i = 0; i < 50; i++) group.read(1, NEW);
        group.runUntilIdle();
        assertThat(group.get(1).served).hasSize(50);
        assertThat(leader.lease.lastRound()).isEqualTo(before + 2);
    }

    @Test
    void aNewLeaderServesNothingBeforeItsTermHasCommitted() {
        TestGroup group = groupWithLeader();
        group.dropWhen((letter, all) -> letter.message() instanceof LogMessage.AppendRequest);
        group.elect(2);
        var read = group.read(2, NEW);
        group.advance(Duration.ofMillis(300));
        assertThat(group.served(read)).isEmpty();
        group.heal();
        group.advance(Duration.ofMillis(300));
        assertThat(group.served(read).getFirst().state()).containsExactly("a");
    }

    @Test
    void aFollowerAsksTheLeaderAndServesItself() {
        TestGroup group = groupWithLeader();
        group.put(1, "b");
        group.runUntilIdle();
        var read = group.read(3, NEW);
        group.runUntilIdle();
        assertThat(group.served(read).getFirst().state()).containsExactly("a", "b");
        assertThat(group.get(3).served).hasSize(1);
    }

    @Test
    void aFollowerServesOnlyOnceItHasAppliedTheIndex() {
        TestGroup group = groupWithLeader();
        group.get(3).autoSync = false;
        group.put(1, "b");
        group.runUntilIdle();
        var read = group.read(3, NEW);
        group.runUntilIdle();
        assertThat(group.served(read)).isEmpty();
        group.get(3).autoSync = true;
        group.runUntilIdle();
        assertThat(group.served(read).getFirst().state()).containsExactly("a", "b");
    }

    @Test
    void anAnswerToAnOlderQuestionServesNoReadAskedSince() {
        TestGroup group = groupWithLeader();
        var old = group.read(3, NEW);
        var letter = (LogMessage.ReadIndexRequest) group.network.getFirst().message();
        group.network.clear();
        group.get(3).fire("reads");
        group.get(3)
                .receive(
                        group.addressOf(r(1)),
                        new LogMessage.ReadIndexResponse(1, letter.correlationId(), 0, true));
        assertThat(group.served(old)).isEmpty();
        group.runUntilIdle();
        assertThat(group.served(old)).hasSize(1);
    }

    @Test
    void anUnconfirmedReadIsRefusedAfterATimeout() {
        TestGroup group = groupWithLeader();
        group.partition(3L);
        var read = group.read(3, NEW);
        group.advance(Duration.ofSeconds(6));
        Refusal refused = (Refusal) group.outcomes(read).getFirst();
        assertThat(refused.code()).isIn(ErrorCode.NO_LEADER, ErrorCode.NO_QUORUM);
        assertThat(refused.message()).contains("shard s7", "n3", "eventual");
    }

    @Test
    void pendingReadsAreBounded() {
        TestGroup group =
                TestGroup.of(
                        TestOptions.with(o -> {
                            o.leases = false;
                            o.pendingReads = 2;
                        }),
                        3);
        group.elect(1);
        group.read(1, NEW);
        group.read(1, NEW);
        var third = group.read(1, NEW);
        assertThat(((Refusal) group.outcomes(third).getFirst()).code())
                .isEqualTo(ErrorCode.OVERLOADED);
    }

    @Test
    void anEventualReadIsServedAnywhereAtOnce() {
        TestGroup group = groupWithLeader();
        group.partition(3L);
        var read = group.read(3, Consistency.EVENTUAL);
        assertThat(group.served(read)).hasSize(1);
    }

    @Test
    void theEvidenceOfAReadNamesTheReplicaAndItsStaleness() {
        TestGroup group = groupWithLeader();
        ReplicaEvidence leaders = group.served(group.read(1, NEW)).getFirst().evidence();
        assertThat(leaders).isEqualTo(ReplicaEvidence.of(node(1), Optional.of(Duration.ZERO)));
        group.partition(3L);
        group.nanos += 5_000_000_000L;
        ReplicaEvidence followers =
                group.served(group.read(3, Consistency.EVENTUAL)).getFirst().evidence();
        assertThat(followers.answered()).containsExactly(node(3));
        assertThat(followers.staleness().orElseThrow())
                .isBetween(Duration.ofSeconds(5), Duration.ofSeconds(6));
    }

    @Test
    void theEvidenceOfAReadIndexNamesTheConfirmingReplicas() {
        TestGroup group = groupWithoutLeases();
        group.partition(3L);
        var read = group.read(1, NEW);
        group.runUntilIdle();
        ReplicaEvidence evidence = group.served(read).getFirst().evidence();
        assertThat(evidence.answered()).containsExactly(node(1), node(2));
        assertThat(evidence.silent()).containsExactly(node(3));
    }

    @Test
    void theEvidenceOfAWriteNamesTheReplicasThatHoldIt() {
        TestGroup group = groupWithLeader();
        group.partition(3L);
        var put = group.put(1, "b");
        group.runUntilIdle();
        Outcome.Done done = (Outcome.Done) group.outcomes(put).getFirst();
        assertThat(done.evidence().answered()).containsExactly(node(1), node(2));
        assertThat(done.evidence().silent()).containsExactly(node(3));
    }

    private static NodeId node(long id) {
        return new NodeId(id);
    }

    @Test
    void aSessionReadIsServedWhereItsPositionIsAppliedElseByTheLeader() {
        TestGroup group = groupWithLeader();
        SessionToken here =
                SessionToken.NONE.advance(
                        TestGroup.SHARD,
                        ReadPosition.atIndex(2, HybridTime.ZERO),
                        HybridTime.ofMillis(1));
        SessionToken later =
                SessionToken.NONE.advance(
                        TestGroup.SHARD, ReadPosition.atIndex(3, HybridTime.ZERO), HybridTime.MAX);
        var read = group.read(3, Consistency.READ_YOUR_WRITES, here);
        assertThat(group.served(read)).hasSize(1);
        var tooNew = group.read(3, Consistency.READ_YOUR_WRITES, later);
        assertThat(group.outcomes(tooNew).getFirst()).isInstanceOf(Outcome.Redirected.class);
    }

    @Test
    void aPositionCountsWithoutItsBoundsVersion() {
        TestGroup group = groupWithLeader();
        ReadPosition marked = BoundsVersion.mark(ReadPosition.atIndex(2, HybridTime.ZERO), 3);
        SessionToken token = SessionToken.NONE.advance(TestGroup.SHARD, marked, HybridTime.MAX);
        assertThat(group.served(group.read(3, Consistency.READ_YOUR_WRITES, token))).hasSize(1);
        assertThat(group.served(group.read(1, Consistency.READ_YOUR_WRITES, token))).hasSize(1);
    }

    @Test
    void aSessionAheadOfTheCommittedLogIsRefused() {
        TestGroup group = groupWithLeader();
        SessionToken lost =
                SessionToken.NONE.advance(
                        TestGroup.SHARD,
                        ReadPosition.atIndex(900, HybridTime.ZERO),
                        HybridTime.MAX);
        var read = group.read(1, Consistency.MONOTONIC_READS, lost);
        assertThat(group.served(read)).isEmpty();
        assertThat(((Refusal) group.outcomes(read).getFirst()).code())
                .isEqualTo(ErrorCode.HISTORY_LOST);
    }

    @Test
    void aPositionDoesNotProveCausalityAcrossShards() {
        TestGroup group = groupWithLeader();
        TreeMap<ShardId, ReadPosition> positions = new TreeMap<>();
        positions.put(TestGroup.SHARD, ReadPosition.atIndex(1, HybridTime.ZERO));
        positions.put(new ShardId(8), ReadPosition.atIndex(5, HybridTime.ZERO));
        SessionToken token = new SessionToken(HybridTime.ofMillis(2_000_000), positions);
        var read = group.read(3, Consistency.CAUSAL, token);
        assertThat(group.served(read)).isEmpty();
        assertThat(group.outcomes(read).getFirst()).isInstanceOf(Outcome.Redirected.class);
    }

    @Test
    void aBoundedReadIsServedWhereTheClosedTimestampReaches() {
        TestGroup group = groupWithLeader();
        var fresh = group.read(3, new Consistency.Bounded(Duration.ofMillis(10)));
        assertThat(group.outcomes(fresh).getFirst()).isInstanceOf(Outcome.Redirected.class);
        var stale = group.read(3, new Consistency.Bounded(Duration.ofSeconds(1)));
        assertThat(group.served(stale)).hasSize(1);
        group.partition(3L);
        group.nanos += 900_000_000L;
        var tooStale = group.read(3, new Consistency.Bounded(Duration.ofSeconds(1)));
        assertThat(group.served(tooStale)).isEmpty();
    }

    @Test
    void aLeaderClosesNothingWithoutItsLease() {
        TestGroup group = groupWithLeader();
        Leader leader = (Leader) group.get(1).raft().role;
        HybridTime before = leader.closed;
        leader.lease.release();
        group.advance(Duration.ofMillis(300));
        assertThat(leader.closed).isEqualTo(before);
    }

    @Test
    void aNewLeaderWithASlowClockStampsAboveTheClosedTimestamp() {
        TestGroup group = TestGroup.of(3);
        group.get(1).wallSkewMillis = 240;
        group.get(2).wallSkewMillis = -240;
        group.elect(1);
        group.advance(Duration.ofMillis(300));
        HybridTime closed = ((Leader) group.get(1).raft().role).closed;
        group.administer(1, new AdminOperation.TransferLeadership(r(2)));
        group.runUntilIdle();
        assertThat(group.get(2).leads()).isTrue();
        assertThat(group.get(2).disk.entries().getLast().stamp()).isGreaterThan(closed);
    }

    @Test
    void aLeaderClosesNothingBeforeItsTermHasCommitted() {
        TestGroup group = groupWithLeader();
        group.dropWhen((letter, all) -> letter.message() instanceof LogMessage.AppendRequest);
        TestMember next = group.elect(2);
        group.advance(Duration.ofMillis(300));
        assertThat(((Leader) next.raft().role).closed).isEqualTo(HybridTime.ZERO);
        group.heal();
        group.advance(Duration.ofMillis(300));
        assertThat(((Leader) next.raft().role).closed).isGreaterThan(HybridTime.ZERO);
    }

    @Test
    void aDigestWaitsUntilItsTimeIsClosedOnThatReplica() {
        TestGroup group = groupWithLeader();
        HybridTime now = group.get(1).now().hybrid().plusMillis(100);
        var atLeader = group.digest(1, now);
        var atFollower = group.digest(3, now);
        group.runUntilIdle();
        assertThat(group.served(atLeader)).isEmpty();
        assertThat(group.served(atFollower)).isEmpty();
        group.advance(Duration.ofSeconds(1));
        assertThat(group.get(1).served).extracting(TestMember.ServedRead::id).contains(atLeader);
        assertThat(group.get(3).served).extracting(TestMember.ServedRead::id).contains(atFollower);
    }

    @Test
    void aDigestOfATimeThatIsNeverClosedIsRefused() {
        TestGroup group = groupWithLeader();
        group.partition(3L);
        var digest = group.digest(3, group.get(3).now().hybrid().plusMillis(100));
        group.advance(Duration.ofSeconds(6));
        Refusal refused = (Refusal) group.outcomes(digest).getFirst();
        assertThat(refused.code()).isEqualTo(ErrorCode.LEVEL_UNPROVEN);
        assertThat(refused.message()).contains("r3", "n3");
    }
}
