package io.capstan.client.transaction;

import io.capstan.client.RequestFailure;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;

/// Why a step of a transaction did not succeed: a refusal, or the unknown outcome of a commit.
public final class TransactionFailure extends RequestFailure {
    private static final long serialVersionUID = 1L;

    /// The statement must begin again, and its transaction can go on. See [SnapshotFreshness].
    public static final Outcome.Refused STALE_SNAPSHOT =
            new Outcome.Refused(
                    ErrorCode.LEVEL_UNPROVEN,
                    "the snapshot may lack an earlier commit, and rows that it has read have changed since");

    TransactionFailure(Outcome outcome) {
        super(outcome);
    }

    TransactionFailure(ErrorCode code, String message) {
        this(new Outcome.Refused(code, message));
    }

    static TransactionFailure staleSnapshot() {
        return new TransactionFailure(STALE_SNAPSHOT);
    }

    /// Whether running the transaction again is safe and can succeed.
    public boolean isRetryable() {
        return is(ErrorCode.TRANSACTION_CONFLICT) || is(ErrorCode.DEADLOCK);
    }
}
