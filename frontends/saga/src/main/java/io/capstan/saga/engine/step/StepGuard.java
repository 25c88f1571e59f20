package io.capstan.saga.engine.step;

import io.capstan.client.saga.SagaValue;
import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.saga.engine.rules.Attempt;
import io.capstan.saga.engine.rules.AttemptOutcome;
import io.capstan.saga.engine.rules.AttemptOutcome.Kind;
import io.capstan.saga.store.Lease;
import io.capstan.saga.store.SagaKeys;
import io.capstan.saga.store.StepMark;
import io.capstan.saga.store.StoredForms;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes a database step take effect at most once, and never after its compensation. It works
/// inside the step's own serializable transaction, where it reads the saga's lease and the step's
/// [StepMark], and writes the next mark.
///
/// A refusal commits too, with a write of the mark. Otherwise the commit would not check what the
/// step has read, and a snapshot that lacks the last moments could refuse it wrongly.
final class StepGuard {
    /// The table of sagas, in the step's transaction.
    interface Rows {
        List<@Nullable Bytes> get(List<Bytes> keys);

        /// Null deletes the row.
        void write(Bytes key, @Nullable Bytes value);
    }

    private final Attempt attempt;
    private final Rows rows;
    private final Bytes markKey;

    StepGuard(Attempt attempt, Rows rows) {
        this.attempt = attempt;
        this.rows = rows;
        markKey = SagaKeys.mark(attempt.plan().id(), attempt.step());
    }

    /// Returns what holds once the caller has committed. `work` does the action or compensation, or
    /// refuses it and leaves no writes.
    AttemptOutcome run(Supplier<AttemptOutcome> work) {
        Lease lease = attempt.lease();
        List<@Nullable Bytes> found =
                rows.get(List.of(SagaKeys.lease(lease.runner(), attempt.plan().id()), markKey));
        if (!lease.value().equals(found.getFirst()))
            throw new StepFailure(Kind.FAILED, "another node has taken the saga over");
        Optional<StepMark> mark =
                Optional.ofNullable(found.getLast()).map(StoredForms.MARK::decode);
        return switch (attempt.task()) {
            case ACTION -> mark.map(StepGuard::outcomeOf).orElseGet(() -> act(work));
            case INQUIRY -> mark.map(StepGuard::outcomeOf).orElseGet(this::forbid);
            case COMPENSATION -> compensate(mark, work);
        };
    }

    private static AttemptOutcome outcomeOf(StepMark mark) {
        return switch (mark) {
            case StepMark.Applied applied -> new AttemptOutcome.Done(applied.result());
            case StepMark.Compensated _ -> Kind.REFUSED.because("it has been compensated");
            case StepMark.Tombstone tombstone -> Kind.REFUSED.because(tombstone.reason());
        };
    }

    private AttemptOutcome act(Supplier<AttemptOutcome> work) {
        return switch (work.get()) {
            case AttemptOutcome.DoneWithoutResult _ ->
                    throw Invariant.violation("a step in the database has lost its result");
            case AttemptOutcome.Done done -> mark(new StepMark.Applied(fit(done.result())));
            case AttemptOutcome.Failure refusal when attempt.isRefusalFinal() ->
                    mark(new StepMark.Tombstone(refusal.reason()));
            case AttemptOutcome.Failure refusal -> {
                rows.write(markKey, null);
                yield refusal;
            }
        };
    }

    private SagaValue fit(SagaValue result) {
        return Results.fit(attempt.plan(), attempt.step(), result)
                .orElseThrow(() -> StepFailure.denied(Results.TOO_LARGE));
    }

    /// An earlier attempt may still be committing. It has read that there is no mark, so it fails.
    private AttemptOutcome forbid() {
        return mark(new StepMark.Tombstone("it has not taken effect, and was given up"));
    }

    /// It is asked for only when the action is known to be done, which may be a request, or skipped
    /// by an operator. So no mark need say that.
    private AttemptOutcome compensate(Optional<StepMark> mark, Supplier<AttemptOutcome> work) {
        if (mark.isPresent() && !(mark.get() instanceof StepMark.Applied))
            return new AttemptOutcome.Done(new SagaValue.Null());
        AttemptOutcome outcome = work.get();
        Optional<StepMark> next =
                outcome instanceof AttemptOutcome.Done
                        ? Optional.of(new StepMark.Compensated())
                        : mark;
        rows.write(markKey, next.map(StoredForms.MARK::encode).orElse(null));
        return outcome;
    }

    private AttemptOutcome mark(StepMark mark) {
        rows.write(markKey, StoredForms.MARK.encode(mark));
        return outcomeOf(mark);
    }
}
