package io.capstan.storage.shard;

import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Staging;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Applies `Stage` and `Finish` to the staged parts of a shard.
///
/// Each staged part has a prepared part without rows beside it. So it is recovered, holds up splits
/// and is finished in steps like any large transaction.
final class StagedSteps {
    /// The most staged parts in a shard; a further one is refused with `CAP-1103`.
    private static final int MAX_PARTS = 256;

    private static final TransactionResult STAGED = new TransactionResult.Prepared(List.of());
    private static final TransactionResult MISMATCH =
            new TransactionResult.Aborted(
                    ErrorCode.COMMIT_INTERRUPTED,
                    "shards were split or merged while the transaction began to stage its writes; run it again");

    private final StagedParts staged;
    private final PreparedParts prepared;
    private final TransactionOutcomes outcomes;

    StagedSteps(StagedParts staged, PreparedParts prepared, TransactionOutcomes outcomes) {
        this.staged = staged;
        this.prepared = prepared;
        this.outcomes = outcomes;
    }

    /// `obstacle` checks the step's rows. A step that fails leaves nothing, not even an outcome.
    TransactionResult stage(
            TransactionCommand.Stage step,
            HybridTime stamp,
            RunningDigest history,
            Supplier<Optional<TransactionResult>> obstacle) {
        if (!fitsEarlierSteps(step)) return MISMATCH;
        Optional<StagedPart> part = staged.of(step.attempt());
        if (part.filter(StagedPart::isSealed).isPresent()) return STAGED;
        return switch (step.staging()) {
            case Staging.Add add ->
                    (part.isEmpty() ? refusalOfNewPart() : Optional.<TransactionResult>empty())
                            .or(obstacle)
                            .orElseGet(() -> add(step, add, stamp, history));
            case Staging.Seal seal -> {
                part.ifPresent(open -> staged.seal(open, seal, stamp));
                yield part.isPresent() ? STAGED : MISMATCH;
            }
        };
    }

    private boolean fitsEarlierSteps(TransactionCommand.Stage step) {
        List<PreparedPart> earlier = prepared.of(step.attempt());
        return earlier.isEmpty()
                ? !staged.hasOtherAttempt(step.attempt())
                : staged.of(step.attempt()).isPresent()
                        && earlier.getFirst().decider().equals(step.decider());
    }

    private Optional<TransactionResult> refusalOfNewPart() {
        return staged.all().size() < MAX_PARTS
                ? Optional.empty()
                : Optional.of(
                        new TransactionResult.Aborted(
                                ErrorCode.OVERLOADED,
                                MAX_PARTS
                                        + " large transactions have staged writes in a shard; retry later"));
    }

    private TransactionResult add(
            TransactionCommand.Stage step,
            Staging.Add add,
            HybridTime stamp,
            RunningDigest history) {
        if (!prepared.contains(step.attempt()))
            prepared.add(
                    new PreparedPart(step.attempt(), 0, step.decider(), stamp, ReadWriteSet.EMPTY));
        staged.add(step.attempt(), step.rows(), add.numbers(), history);
        return STAGED;
    }

    /// Whether `Finish` writes the part's rows. A part that was never sealed belongs to no commit,
    /// and one that has committed goes on whatever its deciding shard remembers.
    static boolean commits(StagedPart part, TransactionCommand.Finish finish) {
        return part.isCommitted() || (part.isSealed() && finish.commitTime().isPresent());
    }

    /// Makes the rows visible unless they are, and moves some of them.
    Result finish(
            StagedPart part,
            TransactionCommand.Finish finish,
            HybridTime stamp,
            RunningDigest history) {
        if (!part.isCommitted()) {
            HybridTime time = finish.commitTime().orElseThrow();
            outcomes.record(
                    part.attempt(), new TransactionResult.Committed(time, List.of()), stamp);
            staged.commit(part, time);
        }
        if (staged.move(part, history)) return STAGED;
        drop(part);
        return Result.WRITTEN;
    }

    void drop(StagedPart part) {
        staged.remove(part);
        prepared.of(part.attempt()).forEach(prepared::remove);
    }
}
