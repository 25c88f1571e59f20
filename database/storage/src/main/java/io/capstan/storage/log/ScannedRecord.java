package io.capstan.storage.log;

import io.capstan.core.Bytes;

/// An item that a reader finds in a segment.
sealed interface ScannedRecord {
    /// A valid record. `count` is its number among its replica's records, `batch` the number of its
    /// batch; only the low bits of both.
    record Valid(
            LogRecordKind kind,
            int batch,
            int count,
            long shard,
            long replica,
            long offset,
            Bytes body)
            implements ScannedRecord {}

    /// A corrupt record that still shows whose it is.
    record Corrupt(LogRecordKind kind, int batch, long shard, long replica, long offset)
            implements ScannedRecord {}

    /// An unreadable range up to the next valid header or the end of a block. It may belong to any
    /// replica.
    record Unreadable(long offset) implements ScannedRecord {}
}
