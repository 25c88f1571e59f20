package io.capstan.replication.raft;

import static io.capstan.replication.raft.TestGroup.log;
import static io.capstan.replication.raft.TestGroup.r;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.TermMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Replication of the log. Raft thesis chapters 3.5 and 3.6, 10.2.1.
final class LogReplicationTest {
    static LogMessage.AppendRequest append(
            long term, long previousIndex, long previousTerm, long commit, long... terms) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < terms.length; i++) {
            long index = previousIndex + 1 + i;
            HybridTime stamp = new HybridTime(1000 * terms[i] + index);
            entries.add(new Entry(index, terms[i], stamp, Entry.Kind.NOOP, Bytes.EMPTY));
        }
        return new LogMessage.AppendRequest(
                term, previousIndex, previousTerm, entries, commit, HybridTime.ZERO, 0);
    }

    private static List<TermMessage> sentBy(TestGroup group) {
        return group.network.stream().map(TestGroup.SentMessage::message).toList();
    }

    @Test
    void anAppendOverAGapIsRefused() {
        TestGroup group = TestGroup.of(3);
        TestMember follower = group.get(2);
        follower.receive(group.addressOf(r(1)), append(1, 0, 0, 0, 1, 1));
        group.network.clear();
        follower.receive(group.addressOf(r(1)), append(1, 3, 1, 0, 1));
        follower.runUntilIdle();
        assertThat(log(follower)).isEqualTo("1/1 1/2");
        assertThat(sentBy(group)).contains(new LogMessage.AppendRejected(1, 3, 2, 1, false));
    }

    @Test
    void anAcknowledgementLeavesOnlyOnceTheEntriesAreDurable() {
        TestGroup group = TestGroup.of(3);
        TestMember follower = group.get(2);
        follower.autoSync = false;
        follower.receive(group.addressOf(r(1)), append(1, 0, 0, 0, 1, 1));
        follower.runUntilIdle();
        assertThat(sentBy(group)).isEmpty();
        follower.sync();
        follower.runUntilIdle();
        assertThat(sentBy(group)).containsExactly(new LogMessage.AppendResponse(1, 2));
    }

    @Test
    void aRepeatedAppendIsAcknowledgedOnlyOnceTheFirstIsDurable() {
        TestGroup group = TestGroup.of(3);
        TestMember follower = group.get(2);
        follower.autoSync = false;
        follower.receive(group.addressOf(r(1)), append(1, 0, 0, 0, 1));
        follower.receive(group.addressOf(r(1)), append(1, 0, 0, 0, 1));
        follower.runUntilIdle();
        assertThat(sentBy(group)).isEmpty();
    }

    @Test
    void aFollowerAppliesNothingThatIsNotDurableHere() {
        TestGroup group = TestGroup.of(3);
        TestMember follower = group.get(2);
        follower.autoSync = false;
        follower.receive(group.addressOf(r(1)), append(1, 0, 0, 2, 1, 1));
        follower.runUntilIdle();
        assertThat(follower.raft().commit).isEqualTo(2);
        assertThat(follower.disk.applied).isZero();
        follower.sync();
        follower.runUntilIdle();
        assertThat(follower.disk.applied).isEqualTo(2);
    }

    @Test
    void theLeaderCountsItsOwnCopyOnlyUpToItsDisk() {
        TestGroup group = TestGroup.of(3);
        TestMember leader = group.elect(1);
        leader.autoSync = false;
        group.get(3).crash();
        var put = group.put(1, "a");
        group.runUntilIdle();
        assertThat(group.get(2).raft().log.lastIndex()).isEqualTo(2);
        assertThat(leader.raft().commit).isEqualTo(1);
        leader.autoSync = true;
        group.runUntilIdle();
        assertThat(group.isDone(put)).isTrue();
    }

    @Test
    void aMajorityWithoutTheLeadersDiskCommitsAndTheLeaderAppliesLater() {
        TestGroup group = TestGroup.of(3);
        TestMember leader = group.elect(1);
        leader.autoSync = false;
        var put = group.put(1, "a");
        group.runUntilIdle();
        assertThat(leader.raft().commit).isEqualTo(2);
        assertThat(group.outcomes(put)).isEmpty();
        leader.autoSync = true;
        group.runUntilIdle();
        assertThat(group.isDone(put)).isTrue();
    }

    /// Figure 3.7 of the thesis (figure 8 of the paper): an entry of an older term on a majority is
    /// not committed by counting.
    @Test
    void figure8AnEntryOfAnOlderTermIsNotCommittedByCounting() {
        TestGroup group = TestGroup.of(TestOptions.with(o -> o.appendEntries = 1), 5);
        TestMember leader = group.elect(1);
        group.partition(1L, 2L);
        group.put(1, "old");
        group.runUntilIdle();
        group.dropWhen((letter, all) -> letter.message() instanceof LogMessage.AppendRequest);
        group.elect(3);
        group.get(3).crash();
        // r1 is leader again and sends its old entry to a majority; its own no-op reaches nobody.
        group.dropWhen((letter, all) ->
                letter.message() instanceof LogMessage.AppendRequest append
                        && append.previousIndex() >= 2
                        && all.get(letter.to().value()).raft().log.lastIndex() >= 2);
        group.elect(1);
        group.advance(Duration.ofMillis(300));
        for (long id : List.of(1L, 4L, 5L)) assertThat(log(group.get(id))).startsWith("1/1 1/2");
        assertThat(leader.leads()).as("%s", group).isTrue();
        assertThat(leader.raft().commit).isEqualTo(1);
        group.heal();
        group.advance(Duration.ofMillis(300));
        assertThat(leader.raft().commit).isEqualTo(3);
    }

    @Test
    void entriesOfAnOlderTermAreCommittedWithTheFirstOfTheNewTerm() {
        TestGroup group = TestGroup.of(3);
        TestMember first = group.elect(1);
        group.dropWhen((letter, all) -> letter.message() instanceof LogMessage.AppendResponse);
        group.put(1, "a");
        group.runUntilIdle();
        assertThat(first.raft().commit).isEqualTo(1);
        first.crash();
        group.heal();
        group.elect(2);
        group.advance(Duration.ofMillis(200));
        assertThat(group.get(2).disk.state).containsExactly("a");
        assertThat(group.get(3).disk.state).containsExactly("a");
    }

    @Test
    void aLateWriteOfOverwrittenEntriesAcknowledgesNothing() {
        TestGroup group = TestGroup.of(5);
        TestMember slow = group.get(2);
        slow.autoSync = false;
        slow.receive(group.addressOf(r(1)), append(1, 0, 0, 0, 1));
        slow.receive(group.addressOf(r(3)), append(2, 0, 0, 0, 2));
        slow.receive(group.addressOf(r(4)), append(3, 0, 0, 0, 1, 3));
        slow.runUntilIdle();
        // The disk finishes the very first write: index 1 of term 1, the same index and term that
        // the log ends up with, but overwritten twice on the way.
        slow.sync(2);
        slow.runUntilIdle();
        assertThat(slow.raft().log.durable()).isZero();
        assertThat(sentBy(group))
                .doesNotContain(new LogMessage.AppendResponse(3, 1))
                .doesNotContain(new LogMessage.AppendResponse(3, 2));
        slow.sync();
        slow.runUntilIdle();
        assertThat(slow.raft().log.durable()).isEqualTo(2);
        assertThat(sentBy(group)).contains(new LogMessage.AppendResponse(3, 2));
    }

    @Test
    void aLongConflictTakesOneRoundPerTerm() {
        TestGroup group = TestGroup.of(3);
        TestMember behind = group.get(3);
        long[] terms = new long[50];
        Arrays.fill(terms, 1);
        behind.receive(group.addressOf(r(2)), append(1, 0, 0, 0, terms));
        group.get(1).receive(group.addressOf(r(2)), append(1, 0, 0, 0));
        behind.runUntilIdle();
        group.network.clear();
        TestMember leader = group.elect(1);
        group.runUntilIdle();
        long rejections =
                behind.history.stream()
                        .filter(e ->
                                e instanceof OutboxCall.Send s
                                        && s.message() instanceof LogMessage.AppendRejected)
                        .count();
        assertThat(rejections).isLessThanOrEqualTo(2);
        assertThat(log(behind)).isEqualTo(log(leader));
    }

    @Test
    void theUncommittedTailIsBounded() {
        ReplicationOptions options = TestOptions.with(o -> o.uncommittedEntries = 4);
        TestGroup group = TestGroup.of(options, 3);
        group.elect(1);
        group.partition(1L);
        for (int i = 0; i < 4; i++) group.put(1, "p" + i);
        var tooMuch = group.put(1, "too much");
        assertThat(group.outcomes(tooMuch))
                .singleElement()
                .satisfies(outcome -> {
                    Refusal refused = (Refusal) outcome;
                    assertThat(refused.code()).isEqualTo(ErrorCode.OVERLOADED);
                    assertThat(refused.message()).startsWith("shard s7");
                });
        group.heal();
        group.runUntilIdle();
        assertThat(group.isDone(group.put(1, "again"))).isFalse();
        group.runUntilIdle();
        assertThat(group.get(1).disk.state).contains("p3", "again");
    }

    @Test
    void appendsInFlightToOneFollowerAreBounded() {
        ReplicationOptions options =
                TestOptions.with(o -> {
                    o.appendEntries = 1;
                    o.inflightAppends = 3;
                });
        TestGroup group = TestGroup.of(options, 3);
        group.elect(1);
        for (int i = 0; i < 10; i++) group.put(1, "p" + i);
        group.get(1).runUntilIdle();
        long toSecond =
                group.network.stream()
                        .filter(l -> l.to().equals(r(2)))
                        .filter(l -> l.message() instanceof LogMessage.AppendRequest)
                        .count();
        assertThat(toSecond).isEqualTo(3);
        group.runUntilIdle();
        assertThat(group.get(2).raft().log.lastIndex()).isEqualTo(11);
    }

    @Test
    void entriesAppendedInOneTurnAreSentTogether() {
        TestGroup group = TestGroup.of(3);
        TestMember leader = group.elect(1);
        int before = leader.history.size();
        for (int i = 0; i < 10; i++) group.put(1, "p" + i);
        leader.runUntilIdle();
        List<OutboxCall> effects = leader.history.subList(before, leader.history.size());
        assertThat(effects.stream().filter(e -> e instanceof OutboxCall.Persist)).hasSize(1);
        assertThat(effects.stream().filter(e -> e instanceof OutboxCall.Send)).hasSize(2);
    }

    @Test
    void aPendingCommandOfAFormerLeaderIsAnsweredUnknown() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        group.partition(1L);
        var lost = group.put(1, "lost");
        group.advance(Duration.ofSeconds(3));
        assertThat(group.outcomes(lost)).hasSize(1).first().isInstanceOf(Outcome.Unknown.class);
        var never = group.put(1, "never");
        assertThat(group.outcomes(never)).hasSize(1).first().isInstanceOf(Refusal.class);
        group.heal();
        group.advance(Duration.ofSeconds(3));
        assertThat(group.outcomes(lost)).hasSize(1);
    }

    @Test
    void aFollowerRedirectsToTheLeader() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        var put = group.put(2, "a");
        assertThat(group.outcomes(put))
                .containsExactly(
                        new Outcome.Redirected(TestGroup.SHARD, group.get(1).address.node(), 1));
    }

    @Test
    void entriesThatLeftMemoryAreReadBackForASlowFollower() {
        TestGroup group = TestGroup.of(3);
        TestMember leader = group.elect(1);
        for (int i = 0; i < 5; i++) group.put(1, "p" + i);
        group.runUntilIdle();
        leader.restart();
        group.get(3).crash();
        group.advance(Duration.ofSeconds(2));
        group.elect(1);
        group.get(3).restart();
        group.advance(Duration.ofSeconds(1));
        assertThat(group.get(3).disk.state).isEqualTo(leader.disk.state);
        assertThat(log(group.get(3))).isEqualTo(log(leader));
    }

    @Test
    void committedEntriesOfALostStoreAreReadBackAndApplied() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        group.put(1, "a");
        group.runUntilIdle();
        TestMember member = group.get(3);
        member.crash();
        member.disk.state.clear();
        member.disk.applied = 0;
        member.disk.appliedTerm = 0;
        member.restart();
        group.advance(Duration.ofSeconds(2));
        assertThat(member.disk.state).containsExactly("a");
    }

    @Test
    void stampsRiseAlongTheLogAndOverLeaders() {
        TestGroup group = TestGroup.of(3);
        group.get(1).wallSkewMillis = 200;
        group.elect(1);
        for (int i = 0; i < 3; i++) group.put(1, "a" + i);
        group.runUntilIdle();
        group.get(2).wallSkewMillis = -200;
        group.elect(2);
        group.put(2, "b");
        group.runUntilIdle();
        List<Entry> entries = group.get(2).disk.entries();
        for (int i = 1; i < entries.size(); i++)
            assertThat(entries.get(i).stamp()).isGreaterThan(entries.get(i - 1).stamp());
    }

    @Test
    void aFullDiskKeepsOnlyEntriesThatAFollowerLacks() {
        TestGroup group = TestGroup.of(3);
        TestMember leader = group.elect(1);
        for (int i = 0; i < 10; i++) group.put(1, "p" + i);
        group.runUntilIdle();
        long heldByAll = leader.raft().log.lastIndex();
        group.partition(3L);
        group.put(1, "later");
        group.runUntilIdle();
        leader.step(diskFull());
        assertThat(leader.raft().log.previousIndex()).isEqualTo(heldByAll);
    }

    /// It may become leader of members that lack a little more, and whose disks are full, too.
    @Test
    void aFollowerWithAFullDiskRetainsRecentEntries() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        for (int i = 0; i < 200; i++) group.put(1, "p" + i);
        group.runUntilIdle();
        group.put(1, "tells the followers what is committed");
        group.runUntilIdle();
        TestMember follower = group.get(2);
        long applied = follower.raft().applied;
        follower.step(diskFull());
        assertThat(follower.raft().log.previousIndex()).isEqualTo(applied - 128);
    }

    private static ActorInput<TermMessage> diskFull() {
        return new ActorInput.PressureChanged<>(
                new ResourcePressure(ResourcePressure.Resource.DISK, ResourcePressure.Level.FULL));
    }

    @Test
    void oldEntriesAreCompactedBehindWhatIsRetained() {
        ReplicationOptions options = TestOptions.with(o -> o.retained = 8);
        TestGroup group = TestGroup.of(options, 3);
        TestMember leader = group.elect(1);
        for (int i = 0; i < 30; i++) group.put(1, "p" + i);
        group.runUntilIdle();
        assertThat(leader.raft().log.previousIndex()).isBetween(20L, 23L);
        assertThat(leader.history)
                .anyMatch(e ->
                        e instanceof OutboxCall.Persist p
                                && p.record() instanceof LogRecord.Compact);
    }
}
