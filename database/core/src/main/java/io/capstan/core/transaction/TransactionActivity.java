package io.capstan.core.transaction;

import io.capstan.core.Bytes;
import java.util.List;

/// What one transaction holds or waits for in one shard, for people.
///
/// `rows` is the number of rows concerned, and `key` one of them; it is empty for a range.
/// `blockers` are the transactions that it waits for.
public record TransactionActivity(
        TransactionId transaction, State state, int rows, Bytes key, List<TransactionId> blockers) {
    /// What the transaction does in the shard.
    public enum State {
        HOLDS_LOCKS,
        WAITING,
        PREPARED,
        /// It has committed here, and other shards have yet to finish it.
        FINISHING,
        /// Three-phase commit: it is prepared, and the shard has voted to commit it.
        VOTED,
        /// Three-phase commit: it commits once a majority of its shards is in this state.
        PRE_COMMITTED,
        /// Three-phase commit: it is aborted once a majority of its shards is in this state.
        PRE_ABORTED
    }

    public TransactionActivity {
        blockers = List.copyOf(blockers);
    }
}
