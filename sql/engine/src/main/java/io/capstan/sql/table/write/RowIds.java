package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.store.KeyBuckets;

/// Generates the keys of rows in tables without a primary key, without a round trip: the time, so
/// that a scan returns rows about in the order of their insertion, then 64 random bits that tell
/// sessions apart.
public final class RowIds {
    /// From cluster version 16 on, an id begins with this byte instead of the time's zero. So it
    /// follows those of [LoadedRowIds], which begin with `01`.
    static final Bytes ABOVE_KEYS = Bytes.wrap(new byte[] {2});

    private final long sessionBits;
    private long lastMicros;

    public RowIds(long sessionBits) {
        this.sessionBits = sessionBits;
    }

    /// In a table with [KeyBuckets], the bucket takes the first byte of the time, which is zero. No
    /// reader looks into a row id, so the table's earlier rows stay where they are.
    static Bytes placed(Bytes id, int buckets, boolean isAboveKeys) {
        if (buckets == KeyBuckets.NONE && !isAboveKeys) return id;
        return new WireWriter(id.length())
                .u8(buckets == KeyBuckets.NONE ? ABOVE_KEYS.at(0) : KeyBuckets.of(id, buckets))
                .raw(id.slice(1, id.length()))
                .take();
    }

    public Bytes next(long unixMicros) {
        lastMicros = Math.max(lastMicros + 1, unixMicros);
        return new WireWriter(2 * Long.BYTES).i64(lastMicros).i64(sessionBits).take();
    }
}
