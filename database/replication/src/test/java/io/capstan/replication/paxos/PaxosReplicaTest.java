package io.capstan.replication.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.ConfigurationHistory;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.TermMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// What sets Paxos apart from a log that is copied in order. Slot 1 is the first leader's no-op.
final class PaxosReplicaTest {
    private static Acceptors ledByOne(String options) {
        Acceptors group = new Acceptors(options);
        group.campaign(1);
        return group;
    }

    private static boolean carries(Acceptors.Sent sent, long slot) {
        return sent.message() instanceof PaxosMessage.Accept accept
                && accept.append().entries().stream().anyMatch(entry -> entry.index() == slot);
    }

    @Test
    void slotsAreChosenAlthoughNoAcceptorHasThemAll() {
        Acceptors group = ledByOne("replicas=3");
        group.lost =
                sent -> sent.to() == 2 ? carries(sent, 3) : carries(sent, 2) || carries(sent, 4);
        for (String key : List.of("a", "b", "c")) group.put(1, key);

        assertThat(group.get(1).applied).containsExactly("-", "a", "b", "c");
        assertThat(group.get(1).holders).hasSize(3).allMatch(nodes -> nodes.size() == 2);
        assertThat(group.get(2).status().detail()).isEqualTo("detached=1");
        assertThat(group.get(3).status().detail()).isEqualTo("detached=1");
    }

    @Test
    void aChosenSlotWaitsForTheSlotBeforeIt() {
        Acceptors group = ledByOne("replicas=3");
        group.lost = sent -> carries(sent, 2);
        group.put(1, "a");
        group.put(1, "b");
        assertThat(group.get(1).applied).containsExactly("-");

        group.lost = _ -> false;
        group.fire(1, "heartbeat");
        assertThat(group.get(1).applied).containsExactly("-", "a", "b");
    }

    @Test
    void aNewLeaderFillsAGapAndKeepsWhatWasAcceptedBeyondItBeforeARestart() {
        Acceptors group = ledByOne("replicas=3");
        group.lost = sent -> carries(sent, 2) || sent.to() == 3;
        group.put(1, "a");
        group.put(1, "b");
        group.get(2).restart();

        group.isolate(1);
        group.campaign(3);
        assertThat(group.get(3).applied).containsExactly("-", "-", "b", "-");
    }

    @Test
    void aProposerThatIsBehindWinsAndLearnsTheChosenSlots() {
        Acceptors group = ledByOne("replicas=3");
        group.isolate(3);
        group.put(1, "a");
        group.put(1, "b");

        group.isolate(1);
        group.campaign(3);
        assertThat(group.get(3).applied).containsExactly("-", "a", "b", "-");
    }

    @Test
    void aValueThatALaterLeaderDidNotFindNeverComesBack() {
        Acceptors group = ledByOne("replicas=3");
        group.isolate(1);
        group.put(1, "a");
        group.put(1, "b");
        group.campaign(2);
        group.get(1).restart();

        group.isolate(2);
        group.campaign(3);
        assertThat(group.get(3).applied).containsExactly("-", "-", "-");
    }

    @Test
    void aRestartDoesNotLetANewerBallotOutdateAChosenSlot() {
        Acceptors group = ledByOne("replicas=3");
        group.isolate(3);
        group.put(1, "a");
        group.isolate(1);
        // The leader of ballot 2 sends a slot that it has recovered, and then its first free one.
        for (long slot = 3; slot <= 4; slot++) {
            HybridTime stamp = HybridTime.ofMillis(group.millis + 1_000 * slot);
            var value = List.of(new Entry(slot, 2, stamp, Entry.Kind.NOOP, Bytes.EMPTY));
            group.deliver(
                    1,
                    2,
                    new PaxosMessage.Accept(
                            new LogMessage.AppendRequest(
                                    2, slot - 1, slot - 2, value, 2, HybridTime.ZERO, 0),
                            4));
            group.get(2).restart();
        }

        group.campaign(2);
        assertThat(group.get(2).applied).containsExactly("-", "a", "-", "-", "-");
    }

    @Test
    void aPromiseMayTakeLongerThanAnElectionTimeout() {
        Acceptors group = ledByOne("replicas=3");
        group.isolate(3);
        for (int i = 0; i < 5; i++) group.put(1, "a".repeat(600_000));
        List<TermMessage> pages = new ArrayList<>();
        group.lost =
                sent ->
                        sent.from() == 1
                                || sent.to() == 1
                                || (sent.message() instanceof PaxosMessage.Promise
                                        && pages.add(sent.message()));

        group.campaign(3);
        for (int page = 0; page < 5; page++) {
            group.millis += 900;
            group.fire(3, "election");
            group.deliver(2, 3, pages.get(page));
        }
        assertThat(group.get(3).status().isLeader()).isTrue();
    }

    @Test
    void aLeaderDoesNotHandOverIfNobodyCouldBeElected() {
        Acceptors group = ledByOne("replicas=5,phase_two_quorum=2");
        group.lost = sent -> sent.to() > 3;
        for (int beat = 0; beat < 3; beat++) {
            group.millis += 500;
            group.fire(1, "heartbeat");
        }
        group.transfer(1, 2);
        group.put(1, "a");
        assertThat(group.get(1).applied).containsExactly("-", "a");
    }

    @Test
    void theNewVotersElectWithoutTheOldOnesOnceTheChangeIsChosenAlsoAfterARestart() {
        Acceptors group = new Acceptors("replicas=3");
        var joint =
                new Configuration(
                        new TreeSet<>(List.of(new ReplicaId(2))),
                        group.descriptor.configuration().voters(),
                        new TreeSet<>(),
                        new TreeSet<>());
        Bytes body =
                ConfigurationHistory.encoded(
                        group.descriptor.withMembers(group.descriptor.members(), joint));
        group.isolate(2);
        group.deliver(
                1,
                2,
                accept(
                        2,
                        noop(1),
                        new Entry(2, 1, HybridTime.ofMillis(2), Entry.Kind.CONFIGURATION, body)));
        group.get(2).restart();

        group.campaign(2);
        assertThat(group.get(2).status().isLeader()).isTrue();
    }

    @Test
    void theSlotsAfterASnapshotStayAccepted() {
        Acceptors group = new Acceptors("replicas=3");
        group.isolate(2);
        group.deliver(1, 2, accept(0, noop(1), noop(2), noop(3)));
        var chunk = new SnapshotChunk(2, 2, group.descriptor, 0, true, Bytes.EMPTY);
        group.deliver(3, 2, new LogMessage.SnapshotRequest(2, 1, HybridTime.ZERO, chunk));
        assertThat(group.get(2).storedAtInstall.detached()).containsExactly(noop(3));
    }

    private static Entry noop(long slot) {
        return new Entry(slot, 1, HybridTime.ofMillis(slot), Entry.Kind.NOOP, Bytes.EMPTY);
    }

    private static TermMessage accept(long commit, Entry... slots) {
        return new PaxosMessage.Accept(
                new LogMessage.AppendRequest(1, 0, 0, List.of(slots), commit, HybridTime.ZERO, 0),
                1);
    }

    @Test
    void twoOfFiveChooseASlotButOnlyFourElect() {
        Acceptors group = ledByOne("replicas=5,phase_two_quorum=2");
        group.lost = sent -> sent.from() <= 2 != sent.to() <= 2;
        group.put(1, "a");
        assertThat(group.get(1).applied).containsExactly("-", "a");
        group.campaign(3);
        assertThat(group.get(3).status().isLeader()).isFalse();

        group.isolate(1);
        group.campaign(3);
        assertThat(group.get(3).applied).containsExactly("-", "a", "-");
    }
}
