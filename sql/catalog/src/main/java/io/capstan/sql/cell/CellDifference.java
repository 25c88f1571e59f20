package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.ArrayValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes the cells that turn a row as it was read into the row that a transaction wants.
///
/// Invariants
/// 1. They supersede all that was read, whatever the clocks say.
/// 2. A column that keeps its value gets no cell, unless its statement insists, or a CHECK or a
///    generated column ties it to one that changes.
/// 3. An increment has the timestamp of the row's marker. So a deletion also removes the increments
///    that it has not seen.
final class CellDifference {
    /// Each increment raises its total's timestamp by one. A deletion whose clock is behind still
    /// covers so many that it has not seen.
    private static final long DELETION_LEAD = 100_000;

    final long timestamp;
    private final RowCells format;
    private final TableDefinition table;
    private final MergedColumns merged;
    private final RowEdit edit;
    private final int writer;
    private final Cells before;
    private final List<Cell> cells = new ArrayList<>();

    CellDifference(
            RowCells format, MergedColumns merged, RowEdit edit, long unixNanos, int writer) {
        this.format = format;
        this.table = format.table();
        this.merged = merged;
        this.edit = edit;
        this.writer = writer;
        boolean deletes =
                RowCells.marker(edit.seen()) != null
                        && (edit.row() == null || edit.inserted() != null);
        timestamp =
                Math.max(
                        unixNanos,
                        RowCells.newestTimestamp(edit.seen()) + (deletes ? DELETION_LEAD : 1));
        before = deletes ? Cells.NONE : edit.seen();
        if (deletes) cells.add(Cell.rowDeletion(timestamp - 1));
    }

    Cells cells() {
        if (edit.row() != null) {
            RowFields row = RowFields.of(table, edit.row());
            if (edit.inserted() == null) update(row);
            else insert(RowFields.of(table, edit.inserted()), row);
        }
        return Cells.of(cells);
    }

    private void insert(RowFields inserted, RowFields row) {
        cells.add(Cell.marker(timestamp));
        for (TableColumn column : table.columns()) {
            if (merged.counters().contains(column.number())) {
                Object first =
                        edit.upserted().contains(column.number()) ? null : inserted.value(column);
                if (first != null) assign(column, inserted.encoded(column));
                count(column, first, row.value(column), timestamp);
            } else if (merged.sets().contains(column.number()))
                changeSet(column, row.value(column));
            else assign(column, row.encoded(column));
        }
    }

    private void update(RowFields row) {
        var changed = new BitSet();
        for (TableColumn column : table.columns()) {
            Bytes old = format.field(before, column);
            if (!row.has(column)
                    || (row.encoded(column).equals(old) && addedAgain(column).isEmpty())) continue;
            if (merged.counters().contains(column.number()))
                count(
                        column,
                        RowFields.decode(column.type(), old),
                        row.value(column),
                        Objects.requireNonNull(RowCells.marker(before)).timestamp());
            else if (merged.sets().contains(column.number())) changeSet(column, row.value(column));
            else changed.set(column.number());
        }
        for (RowEdit.CellName cell : edit.insisted())
            if (cell.column() != Cell.ROW && !merged.contains(cell.column()))
                changed.set(cell.column());
        addTiedColumns(changed);
        if (edit.insisted().contains(RowEdit.CellName.ROW)) insertIfWhole(changed);
        for (TableColumn column : table.columns())
            if (changed.get(column.number())) assign(column, row.encoded(column));
    }

    /// The row that an upsert has met may have been deleted elsewhere. If it has a value for each
    /// column, it outlives that deletion as an insert does.
    private void insertIfWhole(BitSet changed) {
        List<Integer> key = table.primaryKey().orElseThrow().columns();
        if (!table.columns().stream()
                .allMatch(column -> changed.get(column.number()) || key.contains(column.number())))
            return;
        key.forEach(changed::set);
        cells.add(Cell.marker(timestamp));
    }

    private Set<Bytes> addedAgain(TableColumn column) {
        Set<Bytes> members = new TreeSet<>();
        for (RowEdit.CellName cell : edit.insisted())
            if (cell.column() == column.number() && !cell.member().isEmpty())
                members.add(cell.member());
        return members;
    }

    private void addTiedColumns(BitSet changed) {
        List<List<Integer>> ties = new ArrayList<>();
        for (CheckConstraint check : table.checks()) ties.add(check.condition().columns());
        for (TableColumn column : table.columns())
            if (column.defaultValue() instanceof ColumnDefault.Generated generated)
                ties.add(
                        Stream.concat(
                                        Stream.of(column.number()),
                                        generated.expression().columns().stream())
                                .toList());
        if (ties.isEmpty()) return;
        List<Integer> key = table.primaryKey().orElseThrow().columns();
        for (int known = 0; known < changed.cardinality(); ) {
            known = changed.cardinality();
            for (List<Integer> tied : ties)
                if (tied.stream().anyMatch(changed::get))
                    tied.stream().filter(column -> !key.contains(column)).forEach(changed::set);
        }
    }

    private void assign(TableColumn column, Bytes field) {
        cells.add(
                Cell.value(
                        column.number(),
                        Bytes.EMPTY,
                        new WireWriter(Integer.BYTES + field.length())
                                .i32(writer)
                                .raw(field)
                                .take(),
                        timestamp));
    }

    private void count(
            TableColumn column, @Nullable Object from, @Nullable Object to, long insertedAt) {
        if (Objects.equals(from, to)) return;
        if (to == null)
            throw SqlErrors.of(
                            SqlState.NULL_VALUE_NOT_ALLOWED,
                            "counter \"%s\" cannot return to NULL",
                            column.name())
                    .withHint("Set it to 0.");
        cells.add(
                Cell.increment(
                        column.number(), (Long) to - (from == null ? 0 : (Long) from), insertedAt));
    }

    /// A removal has the timestamp of the member that it has seen, so a later addition stays.
    private void changeSet(TableColumn column, @Nullable Object set) {
        boolean isNew = edit.inserted() != null;
        Bytes base = RowFields.encode(column.type(), set == null ? null : ArrayValue.EMPTY);
        if (isNew || !base.equals(format.base(before, column))) assign(column, base);
        SortedMap<Bytes, @Nullable Object> added = RowCells.members(column, set);
        Set<Bytes> again = addedAgain(column);
        for (Cell old : RowCells.elements(before, column)) {
            if (!added.containsKey(old.element()))
                cells.add(Cell.tombstone(column.number(), old.element(), old.timestamp()));
            else if (!isNew
                    && !again.contains(old.element())
                    && old.value()
                            .equals(
                                    RowFields.encode(
                                            column.type().element(), added.get(old.element()))))
                added.remove(old.element());
        }
        for (Bytes key : added.keySet())
            cells.add(
                    Cell.value(
                            column.number(),
                            key,
                            RowFields.encode(column.type().element(), added.get(key)),
                            timestamp));
    }
}
