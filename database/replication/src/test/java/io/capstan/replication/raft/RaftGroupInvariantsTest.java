package io.capstan.replication.raft;

import static io.capstan.replication.raft.TestGroup.r;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.replication.log.LogGroupInvariants;
import io.capstan.replication.log.TermMessage;
import org.junit.jupiter.api.Test;

/// The invariants detect violations.
final class RaftGroupInvariantsTest {
    private static void committed(TestMember member, long... terms) {
        member.receive(
                member.address,
                LogReplicationTest.append(terms[terms.length - 1], 0, 0, terms.length, terms));
    }

    @Test
    void twoCommittedEntriesAtOneIndexAreDetected() {
        var watcher = new LogGroupInvariants<TermMessage>();
        TestMember one = TestGroup.of(3).get(2);
        TestMember other = TestGroup.of(3).get(3);
        watcher.checkAfterStep(r(2), one.replica);
        watcher.checkAfterStep(r(3), other.replica);
        committed(one, 1, 1);
        committed(other, 1, 2);
        watcher.checkAfterStep(r(2), one.replica);
        assertThatThrownBy(() -> watcher.checkAfterStep(r(3), other.replica))
                .isInstanceOf(Invariant.Violation.class)
                .hasMessageContaining("committed");
    }

    @Test
    void twoLeadersOfOneTermAreDetected() {
        var watcher = new LogGroupInvariants<TermMessage>();
        TestGroup one = TestGroup.of(3);
        TestGroup other = TestGroup.of(3);
        watcher.checkAfterStep(r(1), one.elect(1).replica);
        assertThatThrownBy(() -> watcher.checkAfterStep(r(2), other.elect(2).replica))
                .isInstanceOf(Invariant.Violation.class)
                .hasMessageContaining("two leaders");
    }

    @Test
    void aLeaderThatLacksACommittedEntryIsDetected() {
        var watcher = new LogGroupInvariants<TermMessage>();
        TestMember member = TestGroup.of(3).get(2);
        watcher.checkAfterStep(r(2), member.replica);
        committed(member, 1, 1, 1, 1);
        watcher.checkAfterStep(r(2), member.replica);
        TestMember leader = TestGroup.of(3).elect(1);
        assertThatThrownBy(() -> watcher.checkAfterStep(new ReplicaId(1), leader.replica))
                .isInstanceOf(Invariant.Violation.class)
                .hasMessageContaining("is committed");
    }
}
