package io.capstan.client.transaction;

import io.capstan.client.RequestFailure;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;

/// Why a step of a transaction did not succeed: a refusal, or the unknown outcome of a commit.
public final class TransactionFailure extends RequestFailure {
    private static final long serialVersionUID = 1L;

    TransactionFailure(NodeOutcome outcome) {
        super(outcome);
    }

    TransactionFailure(ErrorCode code, String message) {
        this(new Refusal(code, message));
    }

    /// The statement must begin again, and its transaction can go on. See [SnapshotFreshness].
    public static TransactionFailure staleSnapshot() {
        String why =
                "the snapshot may lack an earlier commit, and rows that it has read have changed since";
        return new TransactionFailure(
                new Refusal(ErrorCode.LEVEL_UNPROVEN, why)
                        .because(Refusal.Reason.STALE_SNAPSHOT, ""));
    }

    /// Whether running the transaction again is safe and can succeed.
    public boolean isRetryable() {
        return is(ErrorCode.TRANSACTION_CONFLICT) || is(ErrorCode.DEADLOCK);
    }
}
