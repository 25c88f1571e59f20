package io.capstan.sql.relation;

/// How a statement locks a row.
public record RowLock(boolean exclusive, WaitPolicy waitPolicy) {
    /// The lock of UPDATE and DELETE.
    public static final RowLock FOR_WRITE = new RowLock(true, WaitPolicy.WAIT);

    /// What happens if another transaction holds the row. Of two policies, the later one wins.
    public enum WaitPolicy {
        WAIT,
        SKIP_LOCKED,
        NOWAIT
    }
}
