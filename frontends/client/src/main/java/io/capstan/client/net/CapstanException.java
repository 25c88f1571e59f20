package io.capstan.client.net;

import io.capstan.client.transaction.TransactionFailure;
import io.capstan.core.Internal;
import io.capstan.core.compat.RefusalWords;
import io.capstan.core.request.ErrorCategory;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import java.time.Duration;
import java.util.Optional;

/// A request that did not succeed. `isUnknown`: it may or may not have taken effect; else it
/// certainly had no effect. The message is for people.
public final class CapstanException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient NodeOutcome outcome;

    private CapstanException(String message, NodeOutcome outcome) {
        super(message, null, true, false);
        this.outcome = outcome;
    }

    private CapstanException(String message) {
        this(message, new Outcome.Unknown(message));
    }

    @Internal
    public static CapstanException ofStep(TransactionFailure failure) {
        return of(failure.outcome());
    }

    @Internal
    public static CapstanException refused(Refusal refusal) {
        return of(refusal);
    }

    static CapstanException of(NodeOutcome outcome) {
        return switch (outcome) {
            case Refusal refusal ->
                    new CapstanException(refusal.code() + ": " + refusal.message(), refusal);
            case Outcome.Unknown unknown ->
                    new CapstanException("outcome unknown: " + unknown.reason(), unknown);
            case Outcome.Redirected redirected ->
                    new CapstanException("redirected without end: " + redirected);
            case Outcome.Done done -> new CapstanException("unexpected answer: " + done);
        };
    }

    /// A refusal that needs no answer of a node.
    public static CapstanException refused(ErrorCode code, String message) {
        Refusal refusal = new Refusal(code, message);
        // A program has only the message for saying when to retry.
        return of(
                code.category() == ErrorCategory.OVERLOADED
                        ? RefusalWords.withFields(refusal)
                        : refusal);
    }

    /// The error code; empty if the outcome is unknown.
    public Optional<ErrorCode> code() {
        return refusal().map(Refusal::code);
    }

    /// How long to wait before sending the request again, if a node has refused it for overload.
    public Optional<Duration> retryAfter() {
        return refusal().flatMap(Refusal::retryAfter);
    }

    @Internal
    public boolean is(ErrorCode wanted) {
        return code().equals(Optional.of(wanted));
    }

    public boolean isUnknown() {
        return refusal().isEmpty();
    }

    /// Empty if the outcome is unknown.
    @Internal
    public Optional<Refusal> refusal() {
        return outcome instanceof Refusal refusal ? Optional.of(refusal) : Optional.empty();
    }

    /// For a node that passes the failure on to its own client, which begins the message in the
    /// same way.
    @Internal
    public NodeOutcome outcome() {
        return outcome;
    }

    @Internal
    public Outcome toOutcome() {
        return NodeOutcome.toPublic(outcome);
    }
}
