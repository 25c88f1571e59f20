package io.capstan.replication.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
                && accept.entries().stream().anyMatch(entry -> entry.index() == slot);
    }

    @Test
    void slotsAreChosenAlthoughNoAcceptorHasThemAll() {
        Acceptors group = ledByOne("replicas=3");
        group.lost =
                sent -> sent.to() == 2 ? carries(sent, 3) : carries(sent, 2) || carries(sent, 4);
        for (String key : List.of("a", "b", "c")) group.put(1, key);

        assertThat(group.get(1).applied).containsExactly("-", "a", "b", "c");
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
