package io.capstan.replication.multiprimary;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.Position;
import io.capstan.core.time.LatestWrites;
import io.capstan.core.time.VectorClock;
import java.util.List;
import org.junit.jupiter.api.Test;

class MultiPrimaryTest {
    private final TestPrimaries group = new TestPrimaries();

    private static ErrorCode codeOf(NodeOutcome outcome) {
        return ((Refusal) outcome).code();
    }

    @Test
    void nobodyLearnsOfAWriteBeforeItIsDurable() {
        group.at(1).isDiskStalled = true;
        group.put(1, "lost");
        group.pass(500);
        assertThat(group.at(1).replies).isEmpty();

        group.at(1).restart();
        group.put(1, "kept");
        assertThat(group.keys(2)).containsExactly("kept");
    }

    @Test
    void aReplicaAloneWritesAndReadsAtCausalAfterARestart() {
        group.isolate(1);
        group.put(1, "a");
        SessionToken session = group.token(1);
        group.at(1).restart();
        group.put(1, "b", session);
        assertThat(group.get(1, "a", group.token(1))).isInstanceOf(Outcome.Done.class);

        group.cut.clear();
        group.pass(1_000);
        assertThat(group.keys(3)).containsExactly("a", "b");
    }

    @Test
    void aReplicaAloneAnswersASessionOfManyOtherTablesAtTheDefaultLevel() {
        group.isolate(1);
        group.put(1, "a");
        SessionToken session = group.token(1);
        for (int shard = 10; shard < 100; shard++) {
            ReadPosition reached = ReadPosition.atIndex(1, group.tick());
            session = session.advance(new ShardId(shard), reached, reached.time());
        }
        assertThat(group.get(1, "a", session, group.policy.consistency()))
                .isInstanceOf(Outcome.Done.class);
        assertThat(codeOf(group.get(1, "a", session))).isEqualTo(ErrorCode.LEVEL_UNPROVEN);
    }

    @Test
    void anOlderClientReadsItsWritesByTheirTime() {
        group.isolate(1);
        group.put(1, "a");
        ReadPosition standIn =
                new ReadPosition(Position.CausalPast.STAND_IN, group.token(1).seen());
        SessionToken older = SessionToken.NONE.advance(new ShardId(5), standIn, standIn.time());
        assertThat(codeOf(group.get(2, "a", older, Consistency.READ_YOUR_WRITES)))
                .isEqualTo(ErrorCode.LEVEL_UNPROVEN);

        group.cut.clear();
        assertThat(group.get(2, "a", older, Consistency.READ_YOUR_WRITES))
                .isInstanceOf(Outcome.Done.class);
        assertThat(group.keys(2)).containsExactly("a");
    }

    @Test
    void aWriteIsNotDeliveredBeforeWhatItsOriginHeld() {
        group.cut.add(13L);
        group.put(1, "cause");
        group.put(2, "effect");
        assertThat(group.keys(3)).isEmpty();

        group.pass(500);
        assertThat(group.keys(3)).containsExactly("cause", "effect");
    }

    @Test
    void onlyTheReadersOfARowInheritItsCausesInOtherShards() {
        LatestWrites cause = LatestWrites.of(new ShardId(5), new ReplicaId(1), group.tick());
        ReadPosition elsewhere =
                new ReadPosition(new Position.CausalPast(cause, LatestWrites.NONE), cause.newest());
        group.put(
                1, "effect", SessionToken.NONE.advance(new ShardId(5), elsewhere, cause.newest()));
        group.pass(1_000);

        group.get(2, "effect", SessionToken.NONE);
        assertThat(cause.minus(SessionPast.of(group.token(2)).causal()))
                .isEqualTo(LatestWrites.NONE);
        group.get(2, "other", SessionToken.NONE);
        assertThat(SessionPast.of(group.token(2)).causal()).isEqualTo(LatestWrites.NONE);
    }

    @Test
    void aSessionIsToldThatItsWriteWasLostAndItsReadersGoOn() {
        group.isolate(3);
        group.put(3, "lost");
        SessionToken writer = group.token(3);
        group.put(1, "effect", writer);
        group.get(2, "effect", SessionToken.NONE);
        SessionToken reader = group.token(2);
        assertThat(codeOf(group.get(2, "lost", reader))).isEqualTo(ErrorCode.LEVEL_UNPROVEN);

        group.replace(new MemberChange.RemoveLost(new ReplicaId(3)));
        group.pass(1_000);
        assertThat(codeOf(group.get(2, "lost", writer))).isEqualTo(ErrorCode.HISTORY_LOST);
        assertThat(group.get(2, "lost", reader)).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aReplicaLeavesOnlyOnceItAcceptsNoWritesAndHasHandedOverItsOwn() {
        group.isolate(3);
        group.replace(new MemberChange.Remove(new ReplicaId(3)));
        group.put(3, "last");
        group.pass(1_000);
        assertThat(group.at(4).calls).isEmpty();

        group.cut.clear();
        group.pass(1_000);
        assertThat(group.at(4).calls).hasSize(1);
        assertThat(group.keys(4)).containsExactly("last");
        group.at(3).restart();
        group.put(3, "late");
        assertThat(codeOf(group.at(3).replies.getLast())).isEqualTo(ErrorCode.SHARD_MOVED);
    }

    @Test
    void theLogIsBoundedAndAReplicaBeyondItComparesRows() {
        group.isolate(3);
        group.isolate(2);
        group.put(1, "first");
        for (int i = 0; i < 70; i++) group.put(1, "large");
        assertThat(group.at(1).logSize()).isLessThan(66);

        group.cut.clear();
        group.pass(1_000);
        assertThat(group.at(3).rows).isEqualTo(group.at(1).rows);
        assertThat(group.at(1).logSize()).isLessThan(2);
    }

    @Test
    void rowsThatWereCopiedFromALostReplicaReachAllMembers() {
        group.isolate(3);
        for (char key = 'a'; key <= 'z'; key++) group.put(3, "" + key);
        group.replace(new MemberChange.Remove(new ReplicaId(1)));
        group.cut.removeAll(List.of(34L, 43L));
        for (int i = 0; i < 100 && group.keys(4).isEmpty(); i++) group.pass(10);
        group.isolate(3);

        group.finishWithout(3);
        group.pass(5_000);
        assertThat(group.keys(2)).isEqualTo(group.keys(4)).isNotEmpty().hasSizeLessThan(26);
    }

    @Test
    void aDeletionStaysUntilAllMembersHaveReportedAfterTheVersionAge() {
        group.put(1, "a");
        group.pass(1_000);
        group.isolate(3);
        group.pass(10_000);
        assertThat(group.at(1).released).isEqualTo(VectorClock.EMPTY);

        group.cut.clear();
        group.pass(1_000);
        assertThat(group.at(1).released.count(VersionVector.writerOf(new ReplicaId(1))))
                .isEqualTo(1);
    }

    @Test
    void aDeletionStaysWhileANewMemberLacksIt() {
        group.put(1, "a");
        group.pass(1_000);
        group.losesComparisons = true;
        group.replace(new MemberChange.Remove(new ReplicaId(3)));
        group.pass(10_000);
        assertThat(group.at(1).released).isEqualTo(VectorClock.EMPTY);

        group.losesComparisons = false;
        group.pass(3_000);
        assertThat(group.at(1).released).isNotEqualTo(VectorClock.EMPTY);
    }

    @Test
    void anIdleShardSendsNothing() {
        group.put(1, "a");
        group.pass(10_000);
        long sent = group.messages;
        group.pass(10_000);
        assertThat(group.messages).isEqualTo(sent);
    }
}
