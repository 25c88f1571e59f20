package io.capstan.core.statistics;

import io.capstan.core.Bytes;
import java.util.Optional;

/// Where a shard could be split. All three are routing keys, and all are the users' data.
///
/// - `bySize`: halves the bytes. Only leaders look for it.
/// - `byLoad`: halves the requests. Empty if no key does, as with a hot row or with inserts at the
///   end of the table.
/// - `hotRow`: the row that gets more than half of the requests.
public record SplitKeys(Optional<Bytes> bySize, Optional<Bytes> byLoad, Optional<Bytes> hotRow) {

    public static final SplitKeys NONE =
            new SplitKeys(Optional.empty(), Optional.empty(), Optional.empty());

    public int bytes() {
        return length(bySize) + length(byLoad) + length(hotRow);
    }

    private static int length(Optional<Bytes> key) {
        return key.map(Bytes::length).orElse(0);
    }
}
