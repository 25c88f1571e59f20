package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.port.KvStore;

/// The versions of the rows with routing keys in `range`, within a `section` of the store. Other
/// shards may keep their rows in the same section, outside the range.
record VersionSpan(Bytes section, KeyRange range) {
    /// The first store key.
    Bytes from() {
        return from(Bytes.EMPTY);
    }

    /// The first store key that is not before this row.
    Bytes from(Bytes routingKey) {
        Bytes first = routingKey.compareTo(range.from()) > 0 ? routingKey : range.from();
        return first.isEmpty() ? section : StoreKeys.firstVersion(section, first);
    }

    /// The store key after the last one.
    Bytes until() {
        return range.until().isEmpty()
                ? section.prefixEnd()
                : StoreKeys.firstVersion(section, range.until());
    }

    /// A cursor from this store key to the end of the span, which may lie before the key.
    KvStore.Cursor scan(KvStore.View store, Bytes start) {
        Bytes until = until();
        return store.scan(start.compareTo(until) < 0 ? start : until, until);
    }
}
