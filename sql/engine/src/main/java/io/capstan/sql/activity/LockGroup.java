package io.capstan.sql.activity;

import io.capstan.core.Bytes;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Locks of one session that differ only in their rows.
///
/// @param target the storage id of a table or index; the whole key for one of the engine's own
///   rows; empty in a key-value table
/// @param keyHashes eight bytes for each key. The keys themselves are data, which not every reader
///   of `pg_locks` may see.
public record LockGroup(
        String keyspace, Bytes target, boolean exclusive, Status status, Bytes keyHashes) {
    /// Nodes exchange the names of these constants.
    public enum Status {
        HELD,
        /// Asked for in a request that waits for at least one of its keys.
        AWAITED,
        /// No lock, only the fact that the transaction has written to the target.
        WRITTEN
    }

    public int size() {
        return keyHashes.length() / Long.BYTES;
    }

    public LongStream keys() {
        return IntStream.range(0, size()).mapToLong(i -> keyHashes.longAt(i * Long.BYTES));
    }
}
