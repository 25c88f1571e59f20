package io.capstan.replication.raft;

import static io.capstan.replication.raft.TestGroup.r;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.replication.log.LogMessage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Leadership transfer. Raft thesis chapter 3.10.
final class LeadershipTransferTest {
    @Test
    void leadershipMovesWithoutWaitingForATimeout() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        group.advance(Duration.ofMillis(200));
        var transfer = group.administer(1, new AdminOperation.TransferLeadership(r(3)));
        group.advance(Duration.ofMillis(50));
        assertThat(group.get(3).leads()).isTrue();
        assertThat(group.isDone(transfer)).isTrue();
    }

    @Test
    void theTargetIsToldOnlyOnceItsLogIsComplete() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        group.partition(3L);
        group.put(1, "a");
        group.runUntilIdle();
        group.administer(1, new AdminOperation.TransferLeadership(r(3)));
        assertThat(group.network)
                .noneMatch(letter -> letter.message() instanceof LogMessage.TimeoutNow);
        group.heal();
        group.advance(Duration.ofMillis(300));
        assertThat(group.get(3).leads()).isTrue();
    }

    @Test
    void commandsAreRefusedDuringATransferAndAcceptedAfterItFails() {
        TestGroup group = TestGroup.of(3);
        group.elect(1);
        group.dropWhen((letter, all) -> letter.to().equals(r(3)));
        group.put(1, "a");
        group.runUntilIdle();
        var transfer = group.administer(1, new AdminOperation.TransferLeadership(r(3)));
        var put = group.put(1, "b");
        Refusal refused = (Refusal) group.outcomes(put).getFirst();
        assertThat(refused.code()).isEqualTo(ErrorCode.NO_LEADER);
        group.advance(Duration.ofMillis(1100));
        Refusal failed = (Refusal) group.outcomes(transfer).getFirst();
        assertThat(failed.code()).isEqualTo(ErrorCode.TRANSFER_REFUSED);
        assertThat(failed.message()).contains("r3 did not take over in time");
        var again = group.put(1, "c");
        group.runUntilIdle();
        assertThat(group.isDone(again)).isTrue();
    }

    @Test
    void leadershipGoesOnlyToAVoter() {
        TestGroup group = TestGroup.of(TestGroup.OPTIONS, TestGroup.ids(1, 3), List.of(r(4)));
        group.elect(1);
        for (long id : new long[] {1, 4, 9}) {
            var transfer = group.administer(1, new AdminOperation.TransferLeadership(r(id)));
            assertThat(((Refusal) group.outcomes(transfer).getFirst()).code())
                    .isEqualTo(ErrorCode.TRANSFER_REFUSED);
        }
    }
}
