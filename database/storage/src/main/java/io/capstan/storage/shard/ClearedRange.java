package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;

/// A commit at `time` has deleted all rows with these routing keys, without writing a version for
/// each. It is `rewritten` once a row in it has got a later version.
record ClearedRange(KeyRange keys, HybridTime time, boolean isRewritten) {
    /// The rest of its key in the store. The two halves of a split have the same time.
    Bytes key() {
        return Bytes.ofLong(time.value()).concat(keys.from());
    }

    Bytes encode() {
        return new WireWriter()
                .bytes(keys.from())
                .bytes(keys.until())
                .i64(time.value())
                .bool(isRewritten)
                .take();
    }

    static ClearedRange decode(Bytes stored) {
        var in = new WireReader(stored);
        return new ClearedRange(
                new KeyRange(in.bytes(), in.bytes()), new HybridTime(in.i64()), in.bool());
    }

    /// Its part within a shard's bounds.
    Optional<ClearedRange> within(KeyRange bounds) {
        return KeyRangeCheck.overlap(keys, bounds)
                .map(part -> new ClearedRange(part, time, isRewritten));
    }
}
