package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The constraints of an available table that reach beyond one write, and the writes that they put
/// in order.
///
/// In a table with unique keys or bounded counters, a write is **ordered** if it inserts or deletes
/// a row, changes a `claimed` column, or assigns a bounded counter. It locks the row in the main
/// keyspace, and reads and writes a majority.
///
/// @param claimed the columns on which unique keys depend, and those that are tied to them
public record CellConstraints(
        TableDefinition table,
        List<IndexDefinition> uniqueKeys,
        List<Integer> claimed,
        List<CounterBound> bounds) {
    public static CellConstraints of(TableDefinition table) {
        List<IndexDefinition> keys = new ArrayList<>(0);
        for (IndexDefinition index : table.allIndexes())
            if (table.hasCells() && isUniqueKey(index)) keys.add(index);
        return new CellConstraints(
                table,
                keys,
                keys.isEmpty() ? List.of() : claimedBy(keys, table),
                CounterBound.allOf(table));
    }

    private static List<Integer> claimedBy(List<IndexDefinition> keys, TableDefinition table) {
        var columns = new BitSet();
        for (TableColumn column : table.columns())
            if (keys.stream().anyMatch(key -> key.uses(column.number())))
                columns.set(column.number());
        for (BitSet tied : TiedColumns.of(table)) if (tied.intersects(columns)) columns.or(tied);
        return columns.stream().boxed().toList();
    }

    /// In an available table the entries of such an index are **claims**: they lie in the main
    /// keyspace. Queries use a [CellIndex] with the same storage id.
    public static boolean isUniqueKey(IndexDefinition index) {
        return !index.isPrimary() && index.isUnique() && !index.isHidden();
    }

    /// Whether a constraint relies on the index.
    public static boolean enforces(IndexDefinition index) {
        return isUniqueKey(index) || index.kind() == IndexDefinition.Kind.REFERENCING;
    }

    public boolean isEmpty() {
        return !ordersWrites() && table.foreignKeys().isEmpty();
    }

    public boolean ordersWrites() {
        return !uniqueKeys.isEmpty() || !bounds.isEmpty();
    }

    /// Whether the table was restored, and its rows were not yet compared with its keys.
    public boolean areUnchecked() {
        return table.allIndexes().stream()
                .anyMatch(
                        index -> enforces(index) && index.state() == IndexDefinition.State.FILLING);
    }

    public void requireChecked() {
        if (areUnchecked())
            throw SqlErrors.of(
                            SqlState.CANNOT_CONNECT_NOW,
                            "the keys of table \"%s\" have not been checked since it was restored",
                            table.name())
                    .withHint(
                            "That starts within a minute, and needs all replicas of the table. VACUUM does it now, and the log says what has prevented it.");
    }

    /// Whether it has a constraint that the rows and the writers of `earlier` may break.
    public boolean exceed(CellConstraints earlier) {
        return uniqueKeys.stream()
                        .anyMatch(key ->
                                earlier.uniqueKeys.stream()
                                        .noneMatch(old -> old.storageId() == key.storageId()))
                || (!uniqueKeys.isEmpty() && !earlier.claimed.containsAll(claimed))
                || bounds.stream()
                        .anyMatch(bound -> earlier.bounds.stream().noneMatch(bound::countsLike))
                || table.foreignKeys().stream()
                        .anyMatch(key ->
                                earlier.table.foreignKeys().stream()
                                        .noneMatch(old ->
                                                old.oid() == key.oid()
                                                        && old.validated() == key.validated()));
    }

    /// Whether the deletion of a parent keeps new children away by a mark, and so needs all
    /// replicas of the child. Otherwise it works on every side, and a sweep completes its action.
    public static boolean marksParents(
            TableDefinition child, ForeignKey key, TableDefinition parent) {
        return !parent.hasCells()
                || switch (key.onDelete()) {
                    case CASCADE -> false;
                    case SET_NULL -> of(child).nulledBy(key).isEmpty();
                    case NO_ACTION, RESTRICT, SET_DEFAULT -> true;
                };
    }

    /// The columns that a sweep sets to NULL in an orphan. Empty if the key's action is another, or
    /// if another constraint has a say in that.
    public List<Integer> nulledBy(ForeignKey key) {
        if (key.onDelete() != ForeignKey.Action.SET_NULL
                && key.onDelete() != ForeignKey.Action.SET_DEFAULT) return List.of();
        List<Integer> named = table.traits().of(key.oid()).columns();
        List<Integer> columns = named.isEmpty() ? key.columns() : named;
        return columns.stream().map(table::column).anyMatch(this::isConstrained)
                ? List.of()
                : columns;
    }

    private boolean isConstrained(TableColumn column) {
        return column.notNull()
                || column.type().isDomain()
                || claimed.contains(column.number())
                || !table.columnsGeneratedFrom(column.number()).isEmpty()
                || table.checks().stream()
                        .anyMatch(check -> check.condition().reads(column.number()));
    }

    public @Nullable CounterBound boundOf(int column) {
        for (CounterBound bound : bounds) if (bound.number() == column) return bound;
        return null;
    }

    /// Whether the two rows differ in their existence, or in anything else that only ordered writes
    /// change.
    public boolean differ(@Nullable Bytes one, @Nullable Bytes other) {
        if (one == null || other == null) return !Objects.equals(one, other);
        RowFields first = RowFields.of(table, one);
        RowFields second = RowFields.of(table, other);
        return claimed.stream()
                        .map(table::column)
                        .anyMatch(column -> !first.encoded(column).equals(second.encoded(column)))
                || bounds.stream()
                        .anyMatch(bound ->
                                (first.value(bound.column()) == null)
                                        != (second.value(bound.column()) == null));
    }

    /// Whether an update gives the counter a value that does not depend on its old one.
    public boolean assigns(RowEdit edit, CounterBound bound) {
        if (edit.row() == null
                || edit.inserted() != null
                || RowFields.of(table, edit.row()).value(bound.column()) == null) return false;
        ColumnValue old = ColumnValues.of(edit.seen(), bound.number()).winner();
        return edit.has(Intent.Kind.ASSIGNS, bound.number())
                || Counters.exactSum(bound.column().type(), old, List.of()) == null;
    }

    /// The edit as if it had read these newer cells in the columns that it puts in order.
    public RowEdit after(RowEdit edit, Cells newer) {
        var columns = new BitSet();
        columns.set(Cell.ROW);
        claimed.forEach(columns::set);
        for (CounterBound bound : bounds) if (assigns(edit, bound)) columns.set(bound.number());
        Cells ordered =
                RowCells.marker(newer) == null
                        ? newer
                        : Cells.of(
                                newer.all().stream()
                                        .filter(cell -> columns.get(cell.column()))
                                        .toList());
        return new RowEdit(
                edit.key(),
                edit.seen().merge(ordered),
                edit.inserted(),
                edit.row(),
                edit.intents());
    }

    /// Ordered writes are not concurrent, so an insert needs no intents. An update that is not
    /// ordered must write neither a marker nor a claimed column.
    RowEdit withOrderedIntents(RowEdit edit) {
        if (!ordersWrites() || edit.row() == null) return edit;
        if (edit.inserted() != null)
            return new RowEdit(edit.key(), edit.seen(), edit.row(), edit.row(), List.of());
        List<Intent> intents = new ArrayList<>(edit.intents());
        intents.removeIf(
                intent -> intent.column() == Cell.ROW || claimed.contains(intent.column()));
        for (CounterBound bound : bounds)
            if (assigns(edit, bound)) intents.add(Intent.of(Intent.Kind.ASSIGNS, bound.number()));
        return new RowEdit(edit.key(), edit.seen(), null, edit.row(), intents);
    }
}
