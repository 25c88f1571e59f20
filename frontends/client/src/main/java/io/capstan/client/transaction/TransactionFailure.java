package io.capstan.client.transaction;

import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;

/// Why a step of a transaction did not succeed: a refusal, or the unknown outcome of a commit.
public final class TransactionFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Outcome outcome;

    TransactionFailure(Outcome outcome) {
        super(
                outcome instanceof Outcome.Refused refused ? refused.message() : outcome.toString(),
                null,
                false,
                false);
        this.outcome = outcome;
    }

    TransactionFailure(ErrorCode code, String message) {
        this(new Outcome.Refused(code, message));
    }

    public Outcome outcome() {
        return outcome;
    }

    /// Whether running the transaction again is safe and can succeed.
    public boolean isRetryable() {
        return outcome instanceof Outcome.Refused refused
                && (refused.code() == ErrorCode.TRANSACTION_CONFLICT
                        || refused.code() == ErrorCode.DEADLOCK);
    }
}
