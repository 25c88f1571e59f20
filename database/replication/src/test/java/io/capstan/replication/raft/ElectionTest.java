package io.capstan.replication.raft;

import static io.capstan.replication.raft.TestGroup.r;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.log.LogRecord;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.Role;
import io.capstan.replication.log.TermMessage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Elections. Raft thesis chapters 3.4, 3.8, 4.2.3, 6.2, 9.6.
final class ElectionTest {
    @Test
    void aNewGroupElectsALeaderAndCommits() {
        TestGroup group = TestGroup.of(3);
        TestMember leader = group.elect();
        var put = group.put(leader.id.value(), "a");
        group.advance(Duration.ofMillis(200));
        assertThat(group.isDone(put)).isTrue();
        for (TestMember member : group.members.values())
            assertThat(member.disk.state).containsExactly("a");
    }

    @Test
    void aVoteIsNotSentBeforeItIsDurable() {
        TestGroup group = TestGroup.of(3);
        TestMember voter = group.get(2);
        voter.autoSync = false;
        voter.receive(group.addressOf(r(1)), new RaftMessage.VoteRequest(1, 0, 0, false));
        voter.runUntilIdle();
        assertThat(group.network).isEmpty();
        voter.sync();
        voter.runUntilIdle();
        assertThat(group.network)
                .extracting(TestGroup.SentMessage::message)
                .containsExactly(new RaftMessage.VoteResponse(1, true));
    }

    @Test
    void aCandidateCountsItsOwnVoteOnlyOnceItIsDurable() {
        TestGroup group = TestGroup.of(1);
        TestMember only = group.get(1);
        only.autoSync = false;
        group.advance(Duration.ofSeconds(3));
        assertThat(only.leads()).isFalse();
        only.autoSync = true;
        group.runUntilIdle();
        assertThat(only.leads()).isTrue();
    }

    /// After a crash it would start another election in that term, and the same votes would elect
    /// it twice.
    @Test
    void aCandidateLeadsOnlyOnceItsTermIsDurable() {
        TestGroup group = TestGroup.of(3);
        TestMember candidate = group.get(1);
        candidate.autoSync = false;
        group.nanos += 3 * group.options.electionTimeout().toNanos();
        candidate.fire("election");
        group.runUntilIdle();
        assertThat(candidate.replica.status().role()).isEqualTo(ReplicaRole.CANDIDATE);
        candidate.sync();
        group.runUntilIdle();
        assertThat(candidate.leads()).isTrue();
    }

    @Test
    void aVoteSurvivesACrashAndIsNotGivenTwice() {
        TestGroup group = TestGroup.of(3);
        TestMember voter = group.get(3);
        voter.receive(group.addressOf(r(1)), new RaftMessage.VoteRequest(1, 0, 0, false));
        voter.runUntilIdle();
        voter.restart();
        group.network.clear();
        group.nanos += 2 * group.options.electionTimeout().toNanos();
        voter.receive(group.addressOf(r(2)), new RaftMessage.VoteRequest(1, 0, 0, false));
        voter.runUntilIdle();
        assertThat(group.network)
                .extracting(TestGroup.SentMessage::message)
                .containsExactly(new RaftMessage.VoteResponse(1, false));
    }

    @Test
    void aRestartedReplicaDoesNotVoteForAnElectionTimeout() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        TestMember voter = group.get(2);
        voter.restart();
        group.network.clear();
        group.nanos += group.options.electionTimeout().toNanos() - 1_000_000;
        voter.receive(group.addressOf(r(3)), new RaftMessage.VoteRequest(9, 90, 8, false));
        voter.receive(group.addressOf(r(3)), new RaftMessage.PreVoteRequest(9, 90, 8));
        voter.runUntilIdle();
        assertThat(votes(group)).noneMatch(granted -> granted);
        assertThat(voter.raft().term()).isEqualTo(1);
        group.nanos += 2_000_000;
        voter.receive(group.addressOf(r(3)), new RaftMessage.VoteRequest(9, 90, 8, false));
        voter.runUntilIdle();
        assertThat(votes(group)).contains(true);
    }

    @Test
    void aRestartedReplicaStartsNoElectionForAnElectionTimeout() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        TestMember target = group.get(2);
        target.restart();
        target.receive(group.addressOf(r(1)), new LogMessage.TimeoutNow(1));
        target.fire("election");
        target.runUntilIdle();
        assertThat(target.raft().role).isInstanceOf(Role.Follower.class);
    }

    /// The first timeout of a new group is short. It must not apply after the first message of a
    /// leader, whose lease requires that nobody starts an election earlier.
    @Test
    void aFollowerStartsNoElectionWithinATimeoutOfTheLastHeartbeat() {
        TestGroup group = TestGroup.of(3);
        TestMember leader = group.elect();
        group.advance(group.options.heartbeatInterval());
        group.partition(leader.id.value());
        long heartbeat = group.options.heartbeatInterval().toNanos();
        long promised = group.nanos + group.options.electionTimeout().toNanos() - heartbeat;
        while (group.nanos + heartbeat / 4 < promised) {
            group.advance(Duration.ofNanos(heartbeat / 4));
            for (long id = 1; id <= 3; id++)
                assertThat(group.get(id).raft().role).isNotInstanceOf(Role.Candidate.class);
        }
    }

    private static List<Boolean> votes(TestGroup group) {
        return group.network.stream()
                .map(TestGroup.SentMessage::message)
                .<Boolean>mapMulti((message, sink) -> {
                    if (message instanceof RaftMessage.VoteResponse v) sink.accept(v.granted());
                    if (message instanceof RaftMessage.PreVoteResponse v) sink.accept(v.granted());
                })
                .toList();
    }

    @Test
    void anIsolatedReplicaReturnsWithoutDeposingTheLeader() {
        TestGroup group = TestGroup.of(3);
        TestMember leader = group.elect(1);
        group.partition(3L);
        group.advance(Duration.ofSeconds(10));
        assertThat(group.get(3).raft().term()).isEqualTo(1);
        group.heal();
        group.advance(Duration.ofSeconds(3));
        assertThat(leader.leads()).isTrue();
        assertThat(leader.raft().term()).isEqualTo(1);
    }

    @Test
    void aCandidateIsIgnoredWhileTheLeaderIsAlive() {
        TestGroup group = TestGroup.of(3);
        TestMember leader = group.elect(1);
        group.advance(Duration.ofMillis(300));
        var request = new RaftMessage.VoteRequest(7, 100, 6, false);
        for (TestMember member : List.of(leader, group.get(2)))
            member.receive(group.addressOf(r(3)), request);
        group.runUntilIdle();
        assertThat(leader.leads()).isTrue();
        assertThat(group.get(2).raft().term()).isEqualTo(1);
    }

    @Test
    void aLeaderThatHearsNoMajorityStepsDown() {
        TestGroup group = TestGroup.of(3);
        TestMember leader = group.elect(1);
        group.dropWhen((letter, all) -> letter.to().equals(r(1)));
        group.advance(Duration.ofMillis(1300));
        assertThat(leader.leads()).isFalse();
        assertThat(leader.raft().term()).isEqualTo(1);
    }

    @Test
    void aVoteGoesOnlyToALogAtLeastAsUpToDate() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        group.put(1, "a");
        group.advance(Duration.ofMillis(200));
        TestMember voter = group.get(2);
        group.nanos += 5_000_000_000L;
        group.network.clear();
        voter.receive(group.addressOf(r(3)), new RaftMessage.VoteRequest(5, 1, 1, false));
        voter.receive(group.addressOf(r(3)), new RaftMessage.PreVoteRequest(5, 1, 1));
        voter.runUntilIdle();
        assertThat(votes(group)).containsExactly(false, false);
        voter.receive(group.addressOf(r(3)), new RaftMessage.VoteRequest(6, 1, 2, false));
        voter.runUntilIdle();
        assertThat(votes(group)).containsExactly(false, false, true);
    }

    @Test
    void aLeaderOfAnOlderTermLearnsTheNewerTerm() {
        TestGroup group = TestGroup.of(3);
        TestMember old = group.elect(1);
        group.partition(1L);
        group.elect(2);
        group.heal();
        old.fire("heartbeat");
        group.runUntilIdle();
        assertThat(old.leads()).isFalse();
        group.advance(Duration.ofMillis(100));
        assertThat(old.raft().leader()).isEqualTo(r(2));
    }

    @Test
    void aLeaderWhoseDiskStallsHandsOver() {
        TestGroup group = TestGroup.of(3);
        TestMember stalled = group.elect(1);
        stalled.autoSync = false;
        stalled.step(pressure(ResourcePressure.Level.STALLED));
        group.advance(Duration.ofMillis(50));
        assertThat(stalled.leads()).isFalse();
        ReplicaId next = group.get(2).leads() ? r(2) : r(3);
        assertThat(group.get(next.value()).leads()).isTrue();
        stalled.fire("election");
        assertThat(stalled.raft().role).isInstanceOf(Role.Follower.class);
    }

    @Test
    void aLeaderOnAStoppingNodeHandsOverAndStartsNoElection() {
        TestGroup group = TestGroup.of(3);
        TestMember leaving = group.elect(1);
        leaving.step(
                new ActorInput.PressureChanged<>(
                        new ResourcePressure(
                                ResourcePressure.Resource.NODE, ResourcePressure.Level.STALLED)));
        group.advance(Duration.ofMillis(50));
        assertThat(leaving.leads()).isFalse();
        assertThat(group.get(2).leads() || group.get(3).leads()).isTrue();
        leaving.fire("election");
        assertThat(leaving.raft().role).isInstanceOf(Role.Follower.class);
    }

    private static ActorInput<TermMessage> pressure(ResourcePressure.Level level) {
        return new ActorInput.PressureChanged<>(
                new ResourcePressure(ResourcePressure.Resource.DISK, level));
    }

    @Test
    void aRestartedReplicaLearnsItsTermFromItsLastEntry() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        group.elect(2);
        long term = group.get(2).raft().term();
        TestMember member = group.get(3);
        member.restart();
        assertThat(member.raft().term()).isEqualTo(term);
    }

    @Test
    void theHardStateIsWrittenOncePerTermAndVote() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        long writes =
                group.get(1).history.stream()
                        .filter(e ->
                                e instanceof OutboxCall.Persist p
                                        && p.record() instanceof LogRecord.HardState)
                        .count();
        assertThat(writes).isEqualTo(1);
    }
}
