package io.capstan.sql.store;

import io.capstan.core.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of a scan. A page can be short or empty although more follow.
///
/// @param continuation where the next page starts; null after the last page. In an ordered keyspace
///   it is a key, and a scan may continue at any later one of its range.
public record KvPage(List<Entry> entries, @Nullable Bytes continuation) {
    /// A key with its value.
    public record Entry(Bytes key, Bytes value) {}
}
