package io.capstan.sql.relation;

/// How a statement locks a row.
///
/// @param concernsKey a shared lock then keeps out only those who may remove the row or change its
///   key, and an exclusive one is theirs
public record RowLock(boolean exclusive, boolean concernsKey, WaitPolicy waitPolicy) {
    public static final RowLock FOR_DELETE = new RowLock(true, true, WaitPolicy.WAIT);

    /// The lock of UPDATE.
    public static final RowLock FOR_WRITE = new RowLock(true, WaitPolicy.WAIT);

    public RowLock(boolean exclusive, WaitPolicy waitPolicy) {
        this(exclusive, false, waitPolicy);
    }

    /// What happens if another transaction holds the row. Of two policies, the later one wins.
    public enum WaitPolicy {
        WAIT,
        SKIP_LOCKED,
        NOWAIT
    }
}
