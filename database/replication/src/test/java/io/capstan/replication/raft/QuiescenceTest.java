package io.capstan.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.AdminOperation.MemberChange.AddLearner;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.replication.log.TermMessage;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Idle shards.
final class QuiescenceTest {
    private static TestGroup quiescentGroup() {
        TestGroup group =
                TestGroup.of(TestOptions.with(o -> o.quiesceAfter = Duration.ofSeconds(1)), 3);
        group.elect(1);
        group.put(1, "a");
        group.advance(Duration.ofSeconds(3));
        return group;
    }

    @Test
    void anIdleShardHasNoTimersAndSendsNothing() {
        TestGroup group = quiescentGroup();
        for (TestMember member : group.members.values()) {
            assertThat(member.raft().quiescent).as("%s", member).isTrue();
            assertThat(member.nextTimer()).as("%s", member).isEqualTo(Long.MAX_VALUE);
        }
        assertThat(group.get(1).leads()).isTrue();
    }

    @Test
    void aCommandWakesAQuiescentShardAndItQuiescesAgain() {
        TestGroup group = quiescentGroup();
        group.advance(Duration.ofHours(1));
        var put = group.put(1, "b");
        group.advance(Duration.ofMillis(300));
        assertThat(group.isDone(put)).isTrue();
        assertThat(group.get(2).disk.state).containsExactly("a", "b");
        group.advance(Duration.ofSeconds(3));
        assertThat(group.get(1).nextTimer()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aLeaderThatWakesHasNoLease() {
        TestGroup group = quiescentGroup();
        var read = group.read(1, Consistency.LINEARIZABLE);
        assertThat(group.served(read)).isEmpty();
        group.runUntilIdle();
        assertThat(group.served(read)).hasSize(1);
    }

    @Test
    void theDeathOfTheLeadersNodeWakesTheFollowersAndTheyElect() {
        TestGroup group = quiescentGroup();
        group.get(1).crash();
        for (long id : new long[] {2, 3})
            group.get(id).step(new ActorInput.PeerLivenessChanged<>(new NodeId(1), Liveness.DEAD));
        TestMember next = group.elect();
        assertThat(next.id.value()).isNotEqualTo(1);
    }

    @Test
    void aQuiescentLeaderThatStepsDownIsReplacedAlthoughItsOfferIsLost() {
        TestGroup group = quiescentGroup();
        group.put(1, "b");
        while (!group.get(1).raft().quiescent) group.advance(Duration.ofMillis(10));
        group.get(1).step(disk(ResourcePressure.Level.STALLED));
        assertThat(group.get(1).leads()).isFalse();
        group.network.clear();
        group.get(1).step(disk(ResourcePressure.Level.NORMAL));
        group.advance(Duration.ofSeconds(10));
        assertThat(group.members.values()).anyMatch(TestMember::leads);
    }

    private static ActorInput<TermMessage> disk(ResourcePressure.Level level) {
        return new ActorInput.PressureChanged<>(
                new ResourcePressure(ResourcePressure.Resource.DISK, level));
    }

    @Test
    void aRestartedMemberWakesTheLeaderAndUnseatsNobody() {
        TestGroup group = quiescentGroup();
        group.get(3).restart();
        group.advance(Duration.ofSeconds(6));
        assertThat(group.get(1).leads()).isTrue();
        assertThat(group.get(1).raft().term()).isEqualTo(1);
        assertThat(group.get(1).nextTimer()).isEqualTo(Long.MAX_VALUE);
    }

    /// It never starts an election, so nothing else would wake the others, and it would not learn
    /// what they have committed.
    @Test
    void aRestartedLearnerWakesTheGroupAndLearnsWhatIsCommitted() {
        TestGroup group = quiescentGroup();
        TestMember learner = group.addUninitialized(4);
        group.change(1, new AddLearner(TestGroup.member(4)));
        group.advance(Duration.ofSeconds(1));
        group.put(1, "b");
        group.advance(Duration.ofSeconds(6));
        assertThat(learner.raft().quiescent).isTrue();

        learner.disk.undoLastApplied();
        learner.restart();
        group.advance(Duration.ofSeconds(6));

        assertThat(learner.disk.state).containsExactly("a", "b");
        assertThat(group.get(1).leads()).isTrue();
        assertThat(group.get(1).nextTimer()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aShardWithAMemberThatDoesNotAnswerStaysAwake() {
        TestGroup group =
                TestGroup.of(TestOptions.with(o -> o.quiesceAfter = Duration.ofSeconds(1)), 3);
        group.elect(1);
        group.get(3).crash();
        group.advance(Duration.ofSeconds(3));
        assertThat(group.get(1).raft().quiescent).isFalse();
        assertThat(group.get(1).leads()).isTrue();
    }

    @Test
    void aDigestAskedOfAFollowerAtRestWakesTheLeader() {
        TestGroup group = quiescentGroup();
        group.advance(Duration.ofHours(1));
        var digest = group.digest(3, group.get(3).now().hybrid());
        assertThat(group.served(digest)).isEmpty();
        group.advance(Duration.ofSeconds(2));
        assertThat(group.get(3).served)
                .extracting(TestMember.ServedRead::id)
                .containsExactly(digest);
    }
}
