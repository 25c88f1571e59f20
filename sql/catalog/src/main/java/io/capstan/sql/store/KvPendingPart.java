package io.capstan.sql.store;

import io.capstan.core.request.TransactionResult;
import java.util.Optional;

/// A part of a scan that its shard is reading.
@FunctionalInterface
public interface KvPendingPart {
    /// Waits for the answer, which then counts as read. Empty if the snapshot has moved, so that
    /// the part must be started again. The store declines a part in which the transaction has
    /// written.
    Optional<TransactionResult.PartRead> take();
}
