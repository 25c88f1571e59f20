package io.capstan.sql.store;

/// The isolation level of a transaction.
public enum Isolation {
    /// Each statement reads a snapshot of its own.
    READ_COMMITTED,
    /// All statements read one snapshot. SQL calls this level REPEATABLE READ.
    SNAPSHOT,
    /// Like [#SNAPSHOT], and the commit verifies everything that was read.
    SERIALIZABLE
}
