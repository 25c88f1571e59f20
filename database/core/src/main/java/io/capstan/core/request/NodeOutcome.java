package io.capstan.core.request;

import io.capstan.core.Internal;
import java.util.function.UnaryOperator;

/// The outcome of a request inside Capstan: the cases of the public [Outcome], with a [Refusal]
/// that has fields.
@Internal
public sealed interface NodeOutcome
        permits Outcome.Done, Refusal, Outcome.Redirected, Outcome.Unknown {
    /// What an application gets.
    static Outcome toPublic(NodeOutcome outcome) {
        return switch (outcome) {
            case Outcome.Done done -> done;
            case Refusal refusal -> new Outcome.Refused(refusal.code(), refusal.message());
            case Outcome.Redirected redirected -> redirected;
            case Outcome.Unknown unknown -> unknown;
        };
    }

    /// Changes the refusal that the outcome is, or with which it reports an aborted transaction.
    static NodeOutcome mapRefusal(NodeOutcome outcome, UnaryOperator<Refusal> change) {
        if (outcome instanceof Refusal refusal) return change.apply(refusal);
        return outcome instanceof Outcome.Done done
                        && done.result() instanceof TransactionResult.Aborted aborted
                ? done.withResult(new TransactionResult.Aborted(change.apply(aborted.asRefusal())))
                : outcome;
    }
}
