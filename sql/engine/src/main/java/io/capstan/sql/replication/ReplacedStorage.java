package io.capstan.sql.replication;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.api.SqlHistory;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.replication.PendingChange.Row;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.spill.EntrySorter;
import io.capstan.sql.store.KvPage;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the changes of a commit that gives tables new storage. A load writes its rows before the
/// commit, and a rewrite copies them, so no feed tells what the commit has changed.
///
/// | the commit | its changes |
/// | --- | --- |
/// | creates the table | inserts of all rows |
/// | truncates it | a truncation, and inserts of all rows |
/// | fills it, or rewrites it and keeps its key | the differences between the old and the new rows |
/// | rewrites it without such a key | none |
///
/// So `ALTER COLUMN id TYPE bigint` sends nothing, and an `UPDATE` in its transaction still
/// arrives.
record ReplacedStorage(
        SqlHistory history,
        StreamSession session,
        ChangeSorter pending,
        MemoryBudget memory,
        HybridTime time) {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int DIGEST_BYTES = 16;

    /// A row and the digests of its columns. Those that identify it come first in the key, so that
    /// the old and the new row meet in the sorter.
    private record Compared(Bytes identity, boolean isNew, Bytes unique, Bytes content, Row row) {
        KvPage.Entry encode() {
            return new KvPage.Entry(
                    new WireWriter().raw(identity).bool(isNew).raw(row.key()).take(),
                    unique.concat(content).concat(row.value()));
        }

        static Compared decode(KvPage.Entry entry) {
            var key = new WireReader(entry.key());
            var value = new WireReader(entry.value());
            return new Compared(
                    key.raw(DIGEST_BYTES),
                    key.bool(),
                    value.raw(DIGEST_BYTES),
                    value.raw(DIGEST_BYTES),
                    new Row(key.raw(key.remaining()), value.raw(value.remaining())));
        }
    }

    /// The same columns in the old and in the new table.
    private record Columns(List<TableColumn> old, List<TableColumn> current) {}

    void compare(PublishedSchema before, PublishedSchema after) {
        if (after.tables().stream().anyMatch(before::isTruncatedIn)) pending.truncate(time);
        for (StreamedTable table : after.tables()) {
            int oid = table.stored().oid();
            if (!before.lacksStorageOf(table.stored())) continue;
            if (hasOnlyNewRows(before, table))
                scan(table, time, row -> pending.insert(time, oid, row));
            else before.storedAs(oid).ifPresent(old -> compare(old, table));
        }
    }

    /// A partition that is truncated alone is sent as the difference of its rows, but only to a
    /// reader that wants truncations.
    private static boolean hasOnlyNewRows(PublishedSchema before, StreamedTable table) {
        int oid = table.stored().oid();
        return before.catalog.entry(oid).isEmpty()
                || before.isTruncatedIn(table)
                || (!table.publishes(Publication.Action.TRUNCATE)
                        && Publication.isTruncated(before.catalog, table.catalog, oid));
    }

    private void compare(StreamedTable old, StreamedTable table) {
        boolean hasKey = old.published.keepsKey(old.catalog, table.published, table.catalog);
        if (!hasKey) {
            // `PublishedWrites` has made sure that such a rewrite comes without writes.
            if (!old.published.isEmptiedOrFilled(old.catalog, table.catalog)) return;
            if (old.identity.columns().isEmpty()) {
                scan(table, time, row -> pending.insert(time, table.stored().oid(), row));
                return;
            }
        }
        Columns all = common(old, table, _ -> true);
        Columns matched =
                hasKey
                        ? common(
                                old,
                                table,
                                column -> table.identity.columns().contains(column.number()))
                        : all;
        Columns unique = common(old, table, table::isUnique);
        MemoryBudget share = memory.newShare();
        var sorter = new EntrySorter(share);
        scan(
                old,
                time.previous(),
                row ->
                        sorter.addAll(
                                List.of(
                                        compared(
                                                        old,
                                                        row,
                                                        false,
                                                        matched.old(),
                                                        unique.old(),
                                                        all.old())
                                                .encode())));
        scan(
                table,
                time,
                row ->
                        sorter.addAll(
                                List.of(
                                        compared(
                                                        table,
                                                        row,
                                                        true,
                                                        matched.current(),
                                                        unique.current(),
                                                        all.current())
                                                .encode())));
        pair(
                sorter.sorted(),
                table,
                hasKey,
                all.current().size() < table.published.columns().size());
        share.releaseAll();
    }

    /// Without a key, old rows with one identity are alike, so it is enough to count them.
    private void pair(
            EntrySorter.Cursor sorted, StreamedTable table, boolean hasKey, boolean hasNewColumns) {
        int oid = table.stored().oid();
        Compared old = null;
        long unpaired = 0;
        for (KvPage.Entry entry = sorted.next(); ; entry = sorted.next()) {
            session.check();
            Compared next = entry == null ? null : Compared.decode(entry);
            if (old != null && (next == null || !next.identity().equals(old.identity())))
                for (; unpaired > 0; unpaired--) pending.delete(time, oid, old.row(), true);
            if (next == null) return;
            if (!next.isNew()) {
                old = next;
                unpaired++;
            } else if (old == null || unpaired == 0) {
                pending.insert(time, oid, next.row());
            } else {
                unpaired--;
                if (hasKey && (hasNewColumns || !old.content().equals(next.content())))
                    pending.update(
                            time,
                            oid,
                            old.row(),
                            next.row(),
                            true,
                            !old.unique().equals(next.unique()));
            }
        }
    }

    /// Those of the wanted columns that are published, and were published before too.
    private static Columns common(
            StreamedTable old, StreamedTable table, Predicate<TableColumn> wanted) {
        var both = new Columns(new ArrayList<>(), new ArrayList<>());
        for (TableColumn column : table.published.columns())
            for (TableColumn earlier : old.published.columns())
                if (wanted.test(column)
                        && old.storedNumberOf(earlier) == table.storedNumberOf(column)) {
                    both.old().add(earlier);
                    both.current().add(column);
                }
        return both;
    }

    private Compared compared(
            StreamedTable table,
            Row row,
            boolean isNew,
            List<TableColumn> identity,
            List<TableColumn> unique,
            List<TableColumn> all) {
        @Nullable Object[] values =
                table.decode(row.key(), row.value(), isNew ? time : time.previous());
        return new Compared(
                digest(table, values, identity),
                isNew,
                digest(table, values, unique),
                digest(table, values, all),
                row);
    }

    private Bytes digest(
            StreamedTable table, @Nullable Object[] values, List<TableColumn> columns) {
        MessageDigest digest = sha256();
        for (TableColumn column : columns) {
            Object value = values[table.shown().position(column.number())];
            var text = new WireWriter().bool(value != null);
            if (value != null) text.bytes(table.print(column, value, false));
            digest.update(text.take().toArray());
        }
        return Bytes.wrap(digest.digest(), 0, DIGEST_BYTES);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }

    private void scan(StreamedTable table, HybridTime at, Consumer<Row> rows) {
        try (SqlHistory.Changes scan = history.rowsAt(table.stored().storage(), at)) {
            while (at.isAfter(scan.resolved())) {
                session.check();
                for (SqlHistory.Change row : scan.next(POLL))
                    if (row.key().intAt(0) == table.stored().storage().id())
                        rows.accept(new Row(row.key(), Objects.requireNonNull(row.after())));
            }
        }
    }
}
