package io.capstan.verify.record;

import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;

/// Numbers of operations by outcome.
///
/// - `ok`: succeeded; `mismatch`: a compare-and-set that found another value; `refused`: certainly
///   without effect; `unknown`: unknown outcome.
public record OutcomeCounts(long ok, long mismatch, long refused, long unknown) {
    public static final OutcomeCounts NONE = new OutcomeCounts(0, 0, 0, 0);

    /// Counts the reads, or the writes.
    public static OutcomeCounts of(RunHistory runHistory, boolean reads) {
        OutcomeCounts count = NONE;
        for (RunHistory.Entry entry : runHistory.entries())
            if (entry.operation().isRead() == reads) count = count.with(entry.operation().result());
        return count;
    }

    /// These numbers plus one operation with this outcome.
    public OutcomeCounts with(ClientOperation.Result result) {
        return switch (result) {
            case OK -> new OutcomeCounts(ok + 1, mismatch, refused, unknown);
            case MISMATCH -> new OutcomeCounts(ok, mismatch + 1, refused, unknown);
            case REFUSED -> new OutcomeCounts(ok, mismatch, refused + 1, unknown);
            case UNKNOWN, PENDING -> new OutcomeCounts(ok, mismatch, refused, unknown + 1);
        };
    }

    public OutcomeCounts plus(OutcomeCounts other) {
        return new OutcomeCounts(
                ok + other.ok,
                mismatch + other.mismatch,
                refused + other.refused,
                unknown + other.unknown);
    }

    public long all() {
        return ok + mismatch + refused + unknown;
    }

    /// The share of operations that were answered, 0 to 1.
    public double answered() {
        return all() == 0 ? 0 : (double) (ok + mismatch) / all();
    }
}
