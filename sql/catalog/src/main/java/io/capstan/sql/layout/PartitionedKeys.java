package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.PartitionFormat;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.Optional;

/// How a directory table stores its keys. The engine's keys begin with a storage id. Here the first
/// value comes before that, so that the rows and index entries of a partition lie together, and
/// stay in its shard when the table gets other storage ids:
///
/// | for the engine | stored |
/// | --- | --- |
/// | storage id, tenant, rest | head, tenant, storage id, rest |
///
/// The storage id modulo 4 says of which type the tenant is, and the head is `80` plus that number.
/// With 0 the keys are stored unchanged, and belong to no partition. So no catalog is needed to
/// convert a key, not even one of garbage.
///
/// Invariant: the keys of one storage id keep their order.
public final class PartitionedKeys {
    /// For the numbers 1 to 3. They are stored: never change them.
    private static final List<PartitionFormat> FORMATS =
            List.of(
                    PartitionFormat.SQL_INTEGER,
                    PartitionFormat.SQL_TEXT,
                    PartitionFormat.SQL_UUID);

    /// No storage id begins with this byte or a higher one.
    private static final int FIRST_HEAD = 0x81;

    private static final int ID_BYTES = StorageKeys.PREFIX_BYTES;

    private PartitionedKeys() {}

    /// Empty if the keys of this storage belong to no partition.
    public static Optional<PartitionFormat> formatOf(String keyspace, int storageId) {
        int number = storageId & 3;
        return number == 0 || !KeyspaceNames.isDirectory(keyspace)
                ? Optional.empty()
                : Optional.of(FORMATS.get(number - 1));
    }

    public static Optional<PartitionFormat> formatOf(String keyspace, Bytes key) {
        return !KeyspaceNames.isDirectory(keyspace) || key.length() < ID_BYTES
                ? Optional.empty()
                : formatOf(keyspace, key.intAt(0));
    }

    /// That of the keyspace of a directory table. A table without a primary key has no keys within
    /// the layout, so any format will do.
    public static PartitionLayout layout(Optional<PartitionFormat> format) {
        PartitionFormat any = format.orElse(FORMATS.getFirst());
        return new PartitionLayout(any, head(any));
    }

    /// The keys of all partitions.
    public static KeyRange range(PartitionFormat format) {
        return new KeyRange(head(format), head(format).prefixEnd());
    }

    private static Bytes head(PartitionFormat format) {
        return Bytes.wrap(new byte[] {(byte) (FIRST_HEAD + FORMATS.indexOf(format))});
    }

    /// Also for a bound that ends within its first value.
    public static Bytes stored(String keyspace, Bytes key) {
        PartitionFormat format = formatOf(keyspace, key).orElse(null);
        if (format == null) return key;
        Bytes values = key.slice(ID_BYTES, key.length());
        Bytes first = format.prefixIn(values).orElse(null);
        if (first == null) return partitionStart(format, key);
        return new WireWriter(key.length() + 1)
                .raw(head(format))
                .raw(first)
                .i32(key.intAt(0))
                .raw(values.slice(first.length(), values.length()))
                .take();
    }

    /// Where the partition begins, for a key that ends with its first value.
    public static Bytes partitionStart(PartitionFormat format, Bytes key) {
        return head(format).concat(key.slice(ID_BYTES, key.length()));
    }

    /// The reverse of [#partitionStart], for any bound between partitions.
    public static Bytes keyAt(Bytes bound, int storageId) {
        return StorageKeys.prefix(storageId).concat(bound.slice(1, bound.length()));
    }

    /// The engine's key for one that is stored in any keyspace of SQL.
    public static Bytes original(Bytes stored) {
        int idAt = partitionOf(stored).map(Bytes::length).orElse(stored.length());
        if (stored.length() < idAt + ID_BYTES) return stored;
        return new WireWriter(stored.length())
                .i32(stored.intAt(idAt))
                .raw(stored.slice(1, idAt))
                .raw(stored.slice(idAt + ID_BYTES, stored.length()))
                .take();
    }

    /// The start of the partition that has this stored key.
    public static Optional<Bytes> partitionOf(Bytes stored) {
        int index = stored.isEmpty() ? -1 : (stored.at(0) & 0xff) - FIRST_HEAD;
        if (index < 0 || index >= FORMATS.size()) return Optional.empty();
        return FORMATS.get(index)
                .prefixIn(stored.slice(1, stored.length()))
                .map(first -> stored.slice(0, 1 + first.length()));
    }
}
