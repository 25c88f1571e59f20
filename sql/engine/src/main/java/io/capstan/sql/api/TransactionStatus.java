package io.capstan.sql.api;

/// Whether a session is inside a transaction block, which is what `BEGIN` starts.
public enum TransactionStatus {
    /// No block. An implicit transaction may be open until the next [SqlSession#sync].
    IDLE,
    IN_BLOCK,
    /// A statement of the block has failed. Only a rollback is accepted.
    FAILED
}
