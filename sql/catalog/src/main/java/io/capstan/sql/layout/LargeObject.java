package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.AccessList;

/// The row that describes a large object. Its bytes lie in chunks of one size, without gaps, which
/// only the holder of this row's lock changes.
///
/// @param revision differs after every change of its bytes
public record LargeObject(long oid, int length, Bytes revision, AccessList access) {
    /// A write beyond it fails with 54000.
    public static final int MAX_BYTES = 1 << 30;

    /// Drivers write in pieces of 8 KiB and more, and each rewrites the chunk in which it begins.
    public static final int CHUNK_BYTES = 16 << 10;

    /// The oid of `pg_largeobject_metadata`. Backups treat the storage like that of a table.
    public static final int STORAGE_ID = 2995;

    public static final Bytes PREFIX = StorageKeys.prefix(STORAGE_ID);

    /// The row with the last oid that was given out.
    public static final Bytes COUNTER = StorageKeys.prefix(STORAGE_ID - 1);

    private static final int FORMAT = 1;

    public static Bytes key(long oid) {
        return PREFIX.concat(StorageKeys.prefix((int) oid));
    }

    public static LargeObject decode(Bytes key, Bytes row) {
        var in = new WireReader(row);
        if (in.u8() != FORMAT)
            throw new MalformedDataException("a large object has an unknown format");
        return new LargeObject(
                Integer.toUnsignedLong(key.intAt(PREFIX.length())),
                in.varintAsInt(),
                in.bytes().compact(),
                AccessList.read(0, in));
    }

    public Bytes encode() {
        WireWriter out = new WireWriter(64).u8(FORMAT).varint(length).bytes(revision);
        access.write(out);
        return out.take();
    }

    public Bytes chunkKey(int number) {
        return new WireWriter(3 * Integer.BYTES)
                .i32(StorageKeys.chunksOf(STORAGE_ID))
                .i32((int) oid)
                .i32(number)
                .take();
    }

    public int chunkCount() {
        return Math.ceilDiv(length, CHUNK_BYTES);
    }

    public LargeObject changed(int newLength, Bytes newRevision) {
        return new LargeObject(oid, newLength, newRevision, access);
    }

    public LargeObject with(AccessList changed) {
        return new LargeObject(oid, length, revision, changed);
    }

    public boolean names(String role) {
        return access.owner().equals(role) || access.names(role);
    }
}
