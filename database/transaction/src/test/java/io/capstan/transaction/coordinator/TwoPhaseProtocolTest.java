package io.capstan.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.storage.shard.PartInDoubt;
import io.capstan.storage.shard.PreparedPart;
import io.capstan.storage.shard.UnfinishedCommit;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The example of [TwoPhaseProtocol]: shard A decides, and shard B has prepared.
class TwoPhaseProtocolTest {
    private static final ShardId A = new ShardId(11);
    private static final ShardId B = new ShardId(12);
    private static final HybridTime TIME = HybridTime.ofMillis(1_000);
    private static final Attempt ATTEMPT = Attempt.first(new TransactionId(1_000, 1));
    private static final PreparedPart PART =
            new PreparedPart(ATTEMPT, 0, A, TIME, ReadWriteSet.EMPTY);

    private final List<Request> sent = new ArrayList<>();
    private final ShardCalls calls = new ShardCalls(new NodeId(1), new ClientId(1));
    private final CommitFinisher finisher = new CommitFinisher(calls, new FixedShards());
    private final TwoPhaseProtocol recovery =
            new TwoPhaseProtocol(calls, new FixedShards(), finisher);

    @BeforeEach
    void startStep() {
        calls.startStep(new CurrentTime(0, TimeInterval.around(1_000, 1), TIME), recordingCalls());
    }

    @Test
    void anAbortThatLosesAgainstTheCommitFinishesThePart() {
        recovery.recover(new PartInDoubt(B, PART, Optional.empty(), true));
        answer(A, TransactionQuery.FindOutcome.class, new TransactionResult.Undecided(false));
        answer(A, TransactionCommand.Abort.class, new TransactionResult.Committed(TIME, List.of()));
        TransactionCommand.Finish finish =
                answer(B, TransactionCommand.Finish.class, Result.WRITTEN);
        assertThat(finish.commitTime()).contains(TIME);
        assertThat(sent).isEmpty();
    }

    @Test
    void aCommitWithoutParticipantsWouldNeverFinishAndBreaksAnInvariant() {
        assertThatThrownBy(() ->
                        finisher.finish(List.of(A), new UnfinishedCommit(ATTEMPT, TIME, List.of())))
                .isInstanceOf(Invariant.Violation.class)
                .hasMessageContaining("has no shard to finish");
    }

    @Test
    void twoOpenRequestsWithOneNumberBreakAnInvariant() {
        TransactionCommand finish =
                new TransactionCommand.Finish(calls.tag(), ATTEMPT, Optional.empty());
        calls.command(A, finish, _ -> {});
        assertThatThrownBy(() -> calls.command(B, finish, _ -> {}))
                .hasMessageContaining("is already open");
    }

    /// Answers the oldest request, which must be of this kind and for this shard.
    private <T> T answer(ShardId shard, Class<T> kind, Result result) {
        Request request = sent.removeFirst();
        assertThat(request.shard()).isEqualTo(shard);
        calls.answered(
                request.id(), new Outcome.Done(result, shard, ReadPosition.atIndex(1, TIME), TIME));
        recovery.checkInvariants();
        return kind.cast(request.operation());
    }

    private Outbox<?> recordingCalls() {
        return (Outbox<?>)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Outbox.class},
                        (_, _, arguments) ->
                                arguments[0] instanceof Request request && sent.add(request));
    }
}
