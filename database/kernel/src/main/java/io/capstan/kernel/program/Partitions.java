package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.shard.KeyRange;

/// The partitions of a table with `partitioning=prefix`: the keys that share their first eight
/// bytes. A partition is always in one shard.
@Internal
public final class Partitions {
    public static final int PREFIX_BYTES = Long.BYTES;

    private Partitions() {}

    /// The key's first eight bytes; all of a shorter key.
    public static Bytes prefixOf(Bytes key) {
        return key.length() <= PREFIX_BYTES ? key : key.slice(0, PREFIX_BYTES);
    }

    /// All keys in the partition of this key.
    public static KeyRange around(Bytes key) {
        Bytes prefix = prefixOf(key);
        return new KeyRange(prefix, prefix.prefixEnd());
    }
}
