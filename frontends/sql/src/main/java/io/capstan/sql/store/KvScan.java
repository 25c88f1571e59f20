package io.capstan.sql.store;

import io.capstan.core.Bytes;
import org.jspecify.annotations.Nullable;

/// Asks for at most `limit` rows with keys from `from` (inclusive) to `to` (exclusive; empty means
/// no bound).
///
/// @param continuation that of the previous page, or null for the first page
public record KvScan(
        String keyspace, Bytes from, Bytes to, int limit, @Nullable Bytes continuation) {
    /// The first page of the keys that start with `prefix`.
    public static KvScan ofPrefix(String keyspace, Bytes prefix, int limit) {
        return new KvScan(keyspace, prefix, prefix.prefixEnd(), limit, null);
    }
}
