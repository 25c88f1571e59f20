package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.KeyRange;
import org.jspecify.annotations.Nullable;

/// Asks for at most `limit` rows with keys from `from` (inclusive) to `to` (exclusive; empty means
/// no bound).
///
/// @param continuation that of the previous page, or null for the first page
public record KvScan(
        String keyspace, Bytes from, Bytes to, int limit, @Nullable Bytes continuation) {
    /// The first page of a range. Bounds that are longer than any key are widened.
    public static KvScan of(String keyspace, KeyRange range, int limit) {
        return widened(keyspace, range.from(), range.until(), limit);
    }

    /// The same for bounds that may have no key between them.
    public static KvScan widened(String keyspace, Bytes from, Bytes to, int limit) {
        int longest = RequestLimits.MAX_KEY_BYTES;
        return new KvScan(
                keyspace,
                from.slice(0, Math.min(from.length(), longest)),
                to.length() > longest ? to.slice(0, longest).prefixEnd() : to,
                limit,
                null);
    }

    /// The first page of the keys that start with `prefix`.
    public static KvScan ofPrefix(String keyspace, Bytes prefix, int limit) {
        return new KvScan(keyspace, prefix, prefix.prefixEnd(), limit, null);
    }
}
