package io.capstan.sql.replication;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.replication.PendingChange.Row;
import io.capstan.sql.schema.Publication.Action;
import io.capstan.sql.schema.SqlCatalog;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Turns sorted changes into messages, as far as the publications' filters want them.
///
/// Invariant: nothing of a table is written before the user's present rights to it are checked.
final class ChangeWriter {
    private final Function<HybridTime, PublishedSchema> schemas;
    private final StreamSession session;
    private final TransactionWriter out;
    private final boolean isBinary;

    /// Of the tables whose rights were checked since [#forgetRights].
    private final Map<StreamedTable, OutputMessages> checked = new LinkedHashMap<>();

    private HybridTime time = HybridTime.ZERO;

    ChangeWriter(
            Function<HybridTime, PublishedSchema> schemas,
            StreamSession session,
            TransactionWriter out,
            boolean isBinary) {
        this.schemas = schemas;
        this.session = session;
        this.out = out;
        this.isBinary = isBinary;
    }

    void forgetRights() {
        checked.clear();
    }

    void write(PendingChange change) {
        time = change.time();
        if (change.step() == PendingChange.Step.TRUNCATE) truncate();
        else
            write(
                    change,
                    schemas.apply(time).forRowsOf(time).storedAs(change.tableOid()).orElseThrow());
    }

    private void write(PendingChange change, StreamedTable table) {
        switch (change.step()) {
            case TRUNCATE -> throw new IllegalArgumentException("a truncation has no single table");
            case TRANSIENT -> insertAndDelete(change, table);
            case DELETE -> delete(change, table);
            case UPDATE, UPDATE_UNIQUE -> update(change, table);
            case INSERT -> insert(change, table);
        }
    }

    private void insertAndDelete(PendingChange change, StreamedTable table) {
        @Nullable Object[] row = after(change, table);
        if (!table.passesFilter(Action.INSERT, row)) return;
        out.write(describe(table).insert(row));
        out.write(describe(table).delete(row));
    }

    /// A subscriber can truncate tables that refer to each other only together. So if just some
    /// restart their sequences, a second message truncates these again.
    private void truncate() {
        PublishedSchema before = schemas.apply(time.previous());
        SortedSet<Integer> oids = new TreeSet<>();
        SortedSet<Integer> restarted = new TreeSet<>();
        for (StreamedTable table : schemas.apply(time).forRowsOf(time).tables())
            if (table.publishes(Action.TRUNCATE)
                    && before.isTruncatedIn(table)
                    && oids.add(table.shown().oid())) {
                var _ = describe(table);
                if (before.isRestartedIn(table)) restarted.add(table.shown().oid());
            }
        if (!oids.equals(restarted)) out.write(OutputMessages.truncate(oids, false));
        if (!restarted.isEmpty()) out.write(OutputMessages.truncate(restarted, true));
    }

    private void insert(PendingChange change, StreamedTable table) {
        @Nullable Object[] row = after(change, table);
        if (table.passesFilter(Action.INSERT, row)) out.write(describe(table).insert(row));
    }

    /// A row that enters or leaves the filter is an insert or a deletion for the reader.
    private void update(PendingChange change, StreamedTable table) {
        @Nullable Object[] after = after(change, table);
        @Nullable Object[] before = change.isBeforeReplaced() ? after : before(change, table);
        boolean wasShown = table.passesFilter(Action.UPDATE, before);
        if (table.passesFilter(Action.UPDATE, after))
            out.write(
                    wasShown
                            ? describe(table).update(before, after)
                            : describe(table).insert(after));
        else if (wasShown) out.write(describe(table).delete(before));
    }

    private void delete(PendingChange change, StreamedTable table) {
        StreamedTable holder = change.isBeforeReplaced() ? replaced(table) : table;
        @Nullable Object[] row = before(change, holder);
        if (holder.passesFilter(Action.DELETE, row)) out.write(describe(holder).delete(row));
    }

    private StreamedTable replaced(StreamedTable table) {
        return schemas.apply(time.previous()).storedAs(table.stored().oid()).orElseThrow();
    }

    private @Nullable Object[] before(PendingChange change, StreamedTable table) {
        Row row = Objects.requireNonNull(change.before());
        return table.decode(row.key(), row.value(), time.previous());
    }

    private @Nullable Object[] after(PendingChange change, StreamedTable table) {
        Row row = Objects.requireNonNull(change.after());
        return table.decode(row.key(), row.value(), time);
    }

    private Set<Integer> requireRights(StreamedTable table) {
        SqlCatalog committed = schemas.apply(time).catalog;
        if (!committed.equals(table.catalog)) committed = schemas.apply(time.previous()).catalog;
        return session.requireRights(table.shown(), table.catalog, committed, time);
    }

    /// Prepares the reader for a change of this table.
    private OutputMessages describe(StreamedTable table) {
        OutputMessages messages =
                checked.computeIfAbsent(
                        table, _ -> new OutputMessages(table, requireRights(table), isBinary));
        out.enter(time.millis());
        out.describe(table.shown().oid(), messages.description);
        return messages;
    }
}
