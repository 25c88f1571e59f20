package io.capstan.core.directory;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.PartitionLayoutCodec;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The directory of one table: a view of `rows` of the system table.
///
/// | key | value |
/// | --- | --- |
/// | `table_directory/` table id in eight bytes | the [PartitionLayout] |
/// | the same, then a partition's prefix | the placement of its [DirectoryEntry] |
///
/// Only the first row tells a directory table from a range table. Its policy and its shards say
/// `range`, so that clients of earlier releases can use it, and nothing that they alter touches the
/// directory. The keys sort after `table/`, so a scan that has found a new table also finds them.
@Internal
public record Directory(TableId table, PartitionLayout layout, SortedMap<Bytes, Bytes> rows) {
    public static final Bytes PREFIX = Bytes.utf8("table_directory/");

    /// The most entries of a table; a further one is refused. Each needs a shard of its own.
    public static final int MAX_ENTRIES = 1000;

    /// The key of the layout, with which those of the entries begin.
    public static Bytes key(TableId table) {
        return PREFIX.concat(Bytes.ofLong(table.value()));
    }

    /// Empty if the table has another partitioning.
    public static Optional<Directory> in(SortedMap<Bytes, Bytes> rows, TableId table) {
        try {
            return Optional.ofNullable(rows.get(key(table)))
                    .map(PartitionLayoutCodec.INSTANCE::decode)
                    .map(layout -> new Directory(table, layout, rows));
        } catch (MalformedDataException ofLaterRelease) {
            return Optional.empty();
        }
    }

    /// The message for a table that is asked for a directory and has none.
    public static String missingIn(String table) {
        return "table '"
                + table
                + "' has no directory; create a table with partitioning=directory, and copy the rows";
    }

    /// The placement of a shard of any table: that of its entry, or else the table's.
    public static Placement placementOf(SortedMap<Bytes, Bytes> rows, ShardDescriptor shard) {
        return entryOf(rows, shard)
                .map(DirectoryEntry::placement)
                .orElseGet(() -> Placement.in(rows, shard.table()));
    }

    /// For messages: `the table` or `the partition`.
    public static String ownerOfPlacement(SortedMap<Bytes, Bytes> rows, ShardDescriptor shard) {
        return entryOf(rows, shard).isPresent() ? "the partition" : "the table";
    }

    /// Empty unless the shard is the span of a partition with an entry.
    public static Optional<DirectoryEntry> entryOf(
            SortedMap<Bytes, Bytes> rows, ShardDescriptor shard) {
        return in(rows, shard.table()).flatMap(directory -> directory.entryOf(shard.range()));
    }

    public Optional<DirectoryEntry> entryOf(KeyRange range) {
        return layout.prefixOf(range).flatMap(this::entry);
    }

    public Bytes entryKey(Bytes prefix) {
        return key(table).concat(prefix);
    }

    public Optional<DirectoryEntry> entry(Bytes prefix) {
        return Optional.ofNullable(rows.get(entryKey(prefix)))
                .flatMap(DirectoryEntry::decode)
                .map(placement ->
                        new DirectoryEntry(
                                layout.format().nameOf(prefix),
                                prefix,
                                layout.span(prefix),
                                placement));
    }

    /// In the order of their keys.
    public List<DirectoryEntry> entries() {
        int start = key(table).length();
        return keys().stream()
                .skip(1)
                .flatMap(key -> entry(key.slice(start, key.length())).stream())
                .toList();
    }

    /// The keys of all its rows, the layout's first.
    public List<Bytes> keys() {
        return List.copyOf(rows.subMap(key(table), key(table).prefixEnd()).keySet());
    }
}
