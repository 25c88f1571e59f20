package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.expression.RowMarkers;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// CASCADE, SET NULL or SET DEFAULT for the children of one parent row.
///
/// @param newKey null if the parent was deleted
@SuppressWarnings("ArrayRecordComponent") // actions are never compared
record ReferentialAction(
        TableLink link,
        ForeignKey.Action action,
        @Nullable Object[] oldKey,
        @Nullable Object @Nullable [] newKey) {

    void run(WriteContext context) {
        context.functions().checkInterrupt();
        context.transaction().advanceSnapshot();
        context.runAsOwnerOf(
                declaringTable(context.names().catalog()),
                () -> {
                    var _ = context.writes().asPart(() -> changeChildren(context));
                    context.writes().flush();
                });
    }

    /// A partition's rows are written through the table that has declared the key, since they may
    /// leave the partition and fire that table's triggers.
    private RowChanges changeChildren(WriteContext context) {
        WritableTable child = context.writable(link.child());
        TableDefinition declaring = declaringTable(context.names().catalog());
        WritableTable named =
                declaring.isPartitioned() ? context.writable(declaring).withDescendants() : child;
        UnaryOperator<@Nullable Object[]> show =
                link.child().isPartitioned() || !declaring.isPartitioned()
                        ? row -> row
                        : named.stored().tree().member(link.child().oid())::up;
        boolean deletes = action == ForeignKey.Action.CASCADE && newKey == null;
        var target =
                new TableChanges(
                        named,
                        deletes ? WriteOperation.DELETE : WriteOperation.UPDATE,
                        context,
                        deletes ? List.of() : assigned(declaring),
                        List.of());
        RowRules rules = context.writes().writer(named).rules();
        RowStore rows = context.transaction().rows(link.child());
        Function<@Nullable Object[], RowChange> change =
                row ->
                        new RowChange(
                                show.apply(row),
                                deletes
                                        ? null
                                        : changed(
                                                show.apply(row),
                                                named.definition(),
                                                rules,
                                                context.functions()));
        new KvCursor(rows::scan, link.childEntries(oldKey, KvCursor.MAX_PAGE_ROWS))
                .forEachPage(entries ->
                        apply(
                                lockChildren(child.stored(), rows, entries, context),
                                change,
                                target));
        return target;
    }

    /// One page of index entries can lead to gigabytes of large values, old or generated.
    private static void apply(
            List<@Nullable Object[]> children,
            Function<@Nullable Object[], RowChange> change,
            TableChanges target) {
        for (Iterator<@Nullable Object[]> rest = children.iterator(); rest.hasNext(); ) {
            List<RowChange> batch = new ArrayList<>();
            long bytes = 0;
            while (rest.hasNext() && bytes < RowBatches.MAX_HEAP_BYTES) {
                batch.add(change.apply(rest.next()));
                bytes += RowBatches.heapBytes(batch.getLast().result());
            }
            var _ = target.apply(batch);
        }
        target.endBatch();
    }

    private TableDefinition declaringTable(SqlCatalog catalog) {
        TableDefinition table = link.child();
        for (int above = table.traits().of(link.key().oid()).parentOid();
                above != 0;
                above = table.traits().of(above).parentOid())
            table = catalog.ancestors(table).getFirst();
        return table;
    }

    /// The positions in `table` of the columns that the action sets.
    private List<Integer> assigned(TableDefinition table) {
        return link.key().columns().stream()
                .filter(this::sets)
                .map(number -> positionIn(table, number))
                .toList();
    }

    private int positionIn(TableDefinition table, int childColumn) {
        return table.position(
                table.column(link.child().column(childColumn).name()).orElseThrow().number());
    }

    private boolean sets(int column) {
        List<Integer> named =
                newKey == null ? link.child().traits().of(link.key().oid()).columns() : List.of();
        return named.isEmpty() || named.contains(column);
    }

    private List<@Nullable Object[]> lockChildren(
            StoredTable child, RowStore rows, List<KvPage.Entry> entries, WriteContext context) {
        List<Bytes> keys = entries.stream().map(entry -> child.rowKey(entry.value())).toList();
        Iterator<@Nullable Bytes> values = rows.lockForWrite(keys).iterator();
        List<@Nullable Object[]> children = new ArrayList<>();
        for (Bytes key : keys) {
            Bytes value = values.next();
            if (value == null && !child.hasRowId()) context.rowVanished();
            if (value == null) continue;
            @Nullable Object[] row = child.decode(key, value, context);
            if (link.isSameKey(link.keyOfChild(row), oldKey)) children.add(row);
        }
        return children;
    }

    private @Nullable Object[] changed(
            @Nullable Object[] row, TableDefinition table, RowRules rules, TypeContext types) {
        @Nullable Object[] changed = row.clone();
        for (int i = 0; i < oldKey.length; i++)
            if (sets(link.key().columns().get(i)))
                changed[positionIn(table, link.key().columns().get(i))] = newValue(i, types);
        rules.complete(changed);
        return changed;
    }

    private @Nullable Object newValue(int part, TypeContext types) {
        if (action == ForeignKey.Action.SET_NULL) return null;
        if (action == ForeignKey.Action.SET_DEFAULT) return RowMarkers.DEFAULT;
        SqlType from = link.parent().column(link.key().parentColumns().get(part)).type();
        SqlType to = link.child().column(link.key().columns().get(part)).type();
        return Casts.find(from, to, CastContext.ASSIGNMENT)
                .orElseThrow()
                .apply(Objects.requireNonNull(newKey)[part], types);
    }
}
