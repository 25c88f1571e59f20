package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.expression.RowMarkers;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.MemberTable;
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
        WritableTable child = context.writable(link.child());
        TableWriter writer = context.writes().writer(child);
        RowStore rows = context.transaction().rows(link.child());
        new KvCursor(rows::scan, link.childEntries(oldKey, KvCursor.MAX_PAGE_ROWS))
                .forEachPage(entries -> {
                    List<RowChange> changes = new ArrayList<>();
                    for (@Nullable Object[] row :
                            lockChildren(child.stored(), rows, entries, context))
                        changes.add(change(row, writer.rules(), context.functions()));
                    if (!moveAll(changes, writer, context)) writer.apply(changes);
                    writer.endBatch();
                });
        context.writes().flush();
    }

    /// Writes through the topmost partitioned table if a row leaves its partition, and says so.
    private boolean moveAll(List<RowChange> changes, TableWriter writer, WriteContext context) {
        if (link.child().traits().of(link.key().oid()).parentOid() == 0
                || changes.stream()
                        .allMatch(change ->
                                change.after() == null
                                        || writer.rules().fitsPartition(change.after())))
            return false;
        WritableTable root =
                context.writable(context.names().catalog().ancestors(link.child()).getLast())
                        .withDescendants();
        MemberTable member = root.stored().tree().member(link.child().oid());
        context.writes()
                .writer(root)
                .apply(
                        changes.stream()
                                .map(change ->
                                        new RowChange(
                                                member.up(Objects.requireNonNull(change.before())),
                                                member.up(Objects.requireNonNull(change.after()))))
                                .toList());
        return true;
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
            @Nullable Object[] row = child.decode(key, value);
            if (link.isSameKey(link.keyOfChild(row), oldKey)) children.add(row);
        }
        return children;
    }

    private RowChange change(@Nullable Object[] row, RowRules rules, TypeContext types) {
        if (action == ForeignKey.Action.CASCADE && newKey == null) return new RowChange(row, null);
        @Nullable Object[] changed = row.clone();
        List<Integer> named =
                newKey == null ? link.child().traits().of(link.key().oid()).columns() : List.of();
        for (int i = 0; i < oldKey.length; i++)
            if (named.isEmpty() || named.contains(link.key().columns().get(i)))
                changed[link.child().position(link.key().columns().get(i))] = newValue(i, types);
        rules.complete(changed);
        return new RowChange(row, changed);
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
