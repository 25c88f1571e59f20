package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.wire.WireWriter;

/// The keys of rows: the partition's token with its sign flipped (8 bytes), the length of the
/// partition key (2), the partition key, and the clustering key. So partitions are in the order of
/// their tokens, and the rows of one follow each other.
///
/// The row with an empty clustering key is the partition's *head*. It has the static columns and
/// the deletions of ranges of rows.
@Internal
public final class CellKeys {
    public static final int HEADER_BYTES = Long.BYTES + Short.BYTES;

    private CellKeys() {}

    public static Bytes head(long token, Bytes partitionKey) {
        return new WireWriter(HEADER_BYTES + partitionKey.length())
                .i64(token ^ Long.MIN_VALUE)
                .u8((partitionKey.length() >>> 8) & 0xff)
                .u8(partitionKey.length() & 0xff)
                .raw(partitionKey)
                .take();
    }

    /// Before all keys with this token, and after those with smaller ones.
    public static Bytes before(long token) {
        return Bytes.ofLong(token ^ Long.MIN_VALUE);
    }

    /// Whether the bytes begin with a whole head; the methods below need that.
    public static boolean isKey(Bytes key) {
        return key.length() >= HEADER_BYTES && key.length() >= headLength(key);
    }

    public static boolean isHead(Bytes key) {
        return key.length() == headLength(key);
    }

    public static Bytes headOf(Bytes key) {
        return key.slice(0, headLength(key));
    }

    public static Bytes partitionKeyOf(Bytes key) {
        return key.slice(HEADER_BYTES, headLength(key));
    }

    public static Bytes clusteringOf(Bytes key) {
        return key.slice(headLength(key), key.length());
    }

    private static int headLength(Bytes key) {
        return HEADER_BYTES + (key.intAt(HEADER_BYTES - Integer.BYTES) & 0xffff);
    }
}
