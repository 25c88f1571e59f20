package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.TableDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A part of an index build that any node can do, and do again: one pass over the first rows of a
/// range, as they are in one snapshot. See sql/design/loads.md.
///
/// @param owner that of the [BuildRecord], which shows that the build's session has sent the task
/// @param table with the indexes that are being built, which the catalog may not have yet
/// @param storageIds those of these indexes, or the table's for a validation
/// @param keys positions of [BuildKeys]
public record BuildTask(
        Pass pass,
        String database,
        long owner,
        TableDefinition table,
        List<Integer> storageIds,
        KeyRange keys,
        int maxRows,
        HybridTime snapshot) {
    /// So long after its snapshot, no block of a task can take effect any more.
    public static final Duration LIFETIME = Duration.ofSeconds(30);

    private static final int FORMAT = 1;

    /// Tasks and [BuildRecord]s store the position in this list.
    public enum Pass {
        /// Writes the entries of the rows.
        FILL(CommandProgress.SCANNING),
        /// Counts the entries of the index.
        COUNT_ENTRIES(CommandProgress.VALIDATING_INDEX),
        /// Fails at a row whose entry another row has overwritten.
        FIND_DUPLICATE(CommandProgress.VALIDATING_TABLE),
        /// Removes the entries that belong to no row.
        CHECK_ENTRIES(CommandProgress.VALIDATING_INDEX),
        /// Adds the entries that rows lack.
        CHECK_ROWS(CommandProgress.VALIDATING_TABLE),
        /// Fails at a row that lacks its parent by the first foreign key of the task's table.
        CHECK_PARENTS(CommandProgress.VALIDATING_CONSTRAINT),
        /// Fails at a row that violates the first CHECK constraint of the task's table.
        CHECK_CONDITION(CommandProgress.VALIDATING_CONSTRAINT);

        final String phase;

        Pass(String phase) {
            this.phase = phase;
        }

        boolean readsIndex() {
            return this == COUNT_ENTRIES || this == CHECK_ENTRIES;
        }

        BuildKeys keys(TableDefinition table, List<Integer> indexStorageIds) {
            return new BuildKeys(
                    table.storage().keyspace(),
                    readsIndex() ? indexStorageIds : List.of(table.storage().id()));
        }

        @SuppressWarnings("EnumOrdinal")
        void write(WireWriter out) {
            out.u8(ordinal());
        }

        static Pass read(WireReader in) {
            int position = in.u8();
            if (position >= values().length)
                throw new MalformedDataException("an index build has no pass " + position);
            return values()[position];
        }
    }

    /// What a task has done.
    ///
    /// @param rows how many keys of the range it has read
    /// @param entries how many entries these are or have
    /// @param next the first position that is left; empty if the range is done
    /// @param end a time after all its writes
    public record Result(long rows, long entries, Bytes next, HybridTime end) {
        public Bytes encode() {
            return new WireWriter()
                    .varint(rows)
                    .varint(entries)
                    .bytes(next)
                    .i64(end.value())
                    .take();
        }

        public static Result decode(Bytes bytes) {
            var in = new WireReader(bytes);
            return new Result(in.varint(), in.varint(), in.bytes(), new HybridTime(in.i64()));
        }
    }

    static HybridTime expiryOf(HybridTime snapshot) {
        return snapshot.plusMillis(LIFETIME.toMillis());
    }

    Bytes encode() {
        WireWriter out = new WireWriter().u8(FORMAT);
        pass.write(out);
        out.text(database).i64(owner).bytes(CatalogCodec.encode(table)).varint(storageIds.size());
        storageIds.forEach(out::varint);
        return out.bytes(keys.from())
                .bytes(keys.until())
                .varint(maxRows)
                .i64(snapshot.value())
                .take();
    }

    public static BuildTask decode(Bytes bytes) {
        var in = new WireReader(bytes);
        if (in.u8() != FORMAT)
            throw new MalformedDataException("a task of an index build has an unknown format");
        Pass pass = Pass.read(in);
        String database = in.text();
        long owner = in.i64();
        if (!(CatalogCodec.decode(in.bytes()) instanceof TableDefinition table))
            throw new MalformedDataException("a task of an index build has no table");
        List<Integer> storageIds = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) storageIds.add(in.varintAsInt());
        if (owner == 0 || storageIds.isEmpty())
            throw new MalformedDataException("a task belongs to no index build");
        return new BuildTask(
                pass,
                database,
                owner,
                table,
                storageIds,
                new KeyRange(in.bytes(), in.bytes()),
                in.varintAsInt(),
                new HybridTime(in.i64()));
    }
}
