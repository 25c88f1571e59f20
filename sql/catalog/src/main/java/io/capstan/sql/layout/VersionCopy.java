package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.ReusedBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The layout of the copies of version rows. The **originals**, the catalog's version and those of
/// the tables, lie in the first shard of a keyspace. A copy is an ordinary row at the start of
/// another shard, where statements and commits can verify it together with their own rows.
///
/// Invariants, at every timestamp
/// 1. A copy that exists has the value of its original.
/// 2. The **copy list** beside the original names all its copies.
///
/// So whoever writes an original deletes its copies in the same transaction, and has the commit
/// check the list. Whoever adds a copy writes the list, and has the commit check the original.
/// Neither depends on where shards really begin.
public final class VersionCopy {
    /// Its first byte puts the copy before the rows whose keys continue the start of the shard.
    private static final Bytes KEY_MARKER = Bytes.utf8("\0\0\0\0version copy");

    /// No row or index entry of SQL begins with the first byte.
    private static final Bytes VALUE_MARKER =
            new WireWriter().u8(0xFF).raw(Bytes.utf8("version copy")).take();

    /// The first key after the engine's own rows.
    private static final Bytes FIRST_START = StorageKeys.prefix(1);

    private VersionCopy() {}

    public static boolean isOriginal(Bytes key) {
        return key.equals(StorageKeys.CATALOG_VERSION)
                || key.startsWith(StorageKeys.TABLE_VERSIONS);
    }

    /// For a row of a keyspace of SQL. Scans, backups and restores leave copies out.
    public static boolean isCopy(Bytes key, Bytes value) {
        return value.startsWith(VALUE_MARKER) && !key.startsWith(StoredCatalog.PREFIX);
    }

    /// A cheaper test, which comes before [#isCopy].
    public static boolean mayBeCopy(ReusedBytes value) {
        return value.length() >= VALUE_MARKER.length() && value.at(0) == VALUE_MARKER.at(0);
    }

    /// The key of the copy for the shard that begins at `shardStart`.
    public static Bytes key(Bytes original, Bytes shardStart) {
        Bytes start = shardStart.compareTo(FIRST_START) < 0 ? FIRST_START : shardStart;
        return start.concat(KEY_MARKER).concat(original);
    }

    /// One of the keys that a copy can have in a hashed table.
    public static Bytes hashedKey(Bytes original, int number) {
        return key(original, FIRST_START.concat(StorageKeys.prefix(number)));
    }

    public static Bytes value(Bytes originalValue) {
        return VALUE_MARKER.concat(originalValue);
    }

    public static Bytes listKey(Bytes original) {
        return StorageKeys.COPY_LISTS.concat(original);
    }

    public static Bytes list(Collection<Bytes> copyKeys) {
        var out = new WireWriter();
        copyKeys.forEach(out::bytes);
        return out.take();
    }

    /// The keys of the copies in a list, which may be absent.
    public static List<Bytes> listedIn(@Nullable Bytes list) {
        List<Bytes> keys = new ArrayList<>();
        var in = new WireReader(list == null ? Bytes.EMPTY : list);
        while (in.remaining() > 0) keys.add(in.bytes());
        return keys;
    }
}
