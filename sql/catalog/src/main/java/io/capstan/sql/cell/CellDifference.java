package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.ArrayValue;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Computes the cells that turn a row as it was read into the row that a transaction wants.
///
/// Invariants
/// 1. They supersede all that was read, whatever the clocks say.
/// 2. A column that keeps its value gets no cell, unless its statement assigns it, or a CHECK or a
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
    private final CellWriter writer;
    private final Cells before;
    private final List<Integer> key;
    private final ValueWrites values;
    private final List<Cell> cells;

    /// The columns that get a value, with [Cell#ROW] if the row gets a marker.
    final BitSet written = new BitSet();

    /// How many conflicts it records or discards.
    int conflicts;

    CellDifference(RowCells format, MergedColumns merged, RowEdit edit, CellWriter writer) {
        this.format = format;
        this.table = format.table();
        this.merged = merged;
        this.edit = edit;
        this.writer = writer;
        key = table.primaryKey().orElseThrow().columns();
        boolean deletes =
                RowCells.marker(edit.seen()) != null
                        && (edit.row() == null || edit.inserted() != null);
        timestamp =
                Math.max(
                        writer.unixNanos(),
                        RowCells.newestTimestamp(edit.seen()) + (deletes ? DELETION_LEAD : 1));
        before = deletes ? Cells.NONE : edit.seen();
        values = new ValueWrites(format, edit, writer, timestamp);
        cells = values.cells;
        if (deletes) values.deleteRow();
    }

    Cells cells() {
        if (edit.row() != null) {
            RowFields row = RowFields.of(table, edit.row());
            if (edit.inserted() == null) update(row);
            else insert(RowFields.of(table, edit.inserted()), row);
        }
        if (!values.conflicts.isEmpty()) recordConflicts();
        return Cells.of(cells);
    }

    /// The records take at most half of what the write has left, so they do not make it too large.
    private void recordConflicts() {
        var records = new ConflictRecords(edit.seen(), writer.unixSeconds());
        values.conflicts.removeIf(records::has);
        conflicts = values.conflicts.size();
        cells.addAll(
                records.add(
                        values.conflicts,
                        timestamp,
                        (RequestLimits.MAX_VALUE_BYTES - Cells.of(cells).encode().length()) / 2));
    }

    private void insert(RowFields inserted, RowFields row) {
        boolean yields =
                writer.slots() != null && edit.has(Intent.Kind.INSERTS_IF_ABSENT, Cell.ROW);
        markRow(yields);
        BitSet firm = yields ? writtenIfPresent(inserted, row) : new BitSet();
        for (TableColumn column : table.columns()) {
            int flags = yields && !firm.get(column.number()) ? ColumnValue.YIELDS : 0;
            if (merged.counters().contains(column.number()))
                insertCounter(column, assigns(column) ? row : inserted, row, flags);
            else if (merged.sets().contains(column.number()))
                changeSet(column, row.value(column), flags);
            else
                assign(
                        column,
                        row.encoded(column),
                        isComputed(column, inserted.encoded(column), row)
                                ? ColumnValue.COMPUTED
                                : flags);
        }
    }

    /// The columns that the transaction would have written had it found the row.
    private BitSet writtenIfPresent(RowFields inserted, RowFields row) {
        var firm = new BitSet();
        for (TableColumn column : table.columns())
            if (assigns(column)
                    || (!merged.contains(column.number())
                            && (edit.has(Intent.Kind.COMPUTES_IF_PRESENT, column.number())
                                    || !row.encoded(column).equals(inserted.encoded(column)))))
                firm.set(column.number());
        addTiedColumns(firm);
        return firm;
    }

    private void insertCounter(TableColumn column, RowFields start, RowFields row, int flags) {
        boolean isIncrement =
                edit.has(Intent.Kind.COMPUTES_IF_PRESENT, column.number()) && !assigns(column);
        Object first = isIncrement ? null : start.value(column);
        if (first != null || (!isIncrement && writer.slots() != null))
            assign(column, start.encoded(column), flags);
        count(column, first, row.value(column), timestamp);
    }

    private void update(RowFields row) {
        var changed = new BitSet();
        var computed = new BitSet();
        for (TableColumn column : table.columns()) {
            Bytes old = format.field(before, column);
            if (!row.has(column)
                    || (row.encoded(column).equals(old)
                            && !assigns(column)
                            && !edit.has(Intent.Kind.ADDS_MEMBER, column.number()))) continue;
            if (merged.counters().contains(column.number())) updateCounter(column, old, row);
            else if (merged.sets().contains(column.number()))
                changeSet(column, row.value(column), 0);
            else changed.set(column.number());
            computed.set(column.number(), isComputed(column, old, row));
        }
        addTiedColumns(changed);
        if (edit.has(Intent.Kind.KEEPS_ROW, Cell.ROW)) insertIfWhole(changed);
        for (TableColumn column : table.columns())
            if (changed.get(column.number()))
                assign(
                        column,
                        row.encoded(column),
                        computed.get(column.number()) ? ColumnValue.COMPUTED : 0);
    }

    private void updateCounter(TableColumn column, Bytes old, RowFields row) {
        if (assigns(column) && row.value(column) != null)
            assign(
                    column,
                    Counters.assignment(row.encoded(column), RowCells.elements(before, column)),
                    0);
        else if (Counters.hasOverflowed(column, before))
            throw SqlErrors.of(
                            SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                            "concurrent increments have taken counter \"%s\" past the end of its type",
                            column.name())
                    .withHint("Assign it a constant, in a table with updates = 'assigned'.");
        else
            count(
                    column,
                    RowFields.decode(column.type(), old),
                    row.value(column),
                    Objects.requireNonNull(RowCells.marker(before)).timestamp());
    }

    private boolean assigns(TableColumn column) {
        return edit.has(Intent.Kind.ASSIGNS, column.number());
    }

    /// Also true for what a trigger has changed.
    private boolean isComputed(TableColumn column, Bytes old, RowFields row) {
        return !assigns(column)
                && !edit.has(Intent.Kind.ASSIGNS_IF_CHANGED, column.number())
                && (edit.has(Intent.Kind.COMPUTES_IF_PRESENT, column.number())
                        || !row.encoded(column).equals(old));
    }

    /// The row that an upsert has met may have been deleted elsewhere. If it has a value for each
    /// column, it outlives that deletion as an insert does.
    private void insertIfWhole(BitSet changed) {
        if (!table.columns().stream()
                .allMatch(column -> changed.get(column.number()) || key.contains(column.number())))
            return;
        key.forEach(changed::set);
        markRow(false);
    }

    private void addTiedColumns(BitSet changed) {
        for (BitSet tied : TiedColumns.of(table)) if (tied.intersects(changed)) changed.or(tied);
    }

    private void markRow(boolean yields) {
        written.set(Cell.ROW);
        values.markRow(yields);
    }

    private void assign(TableColumn column, Bytes content, int flags) {
        written.set(column.number());
        if (key.contains(column.number())) values.putInBase(column.number(), content);
        else values.put(column.number(), content, flags);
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
                Cell.increment(column.number(), Counters.difference(column, from, to), insertedAt));
    }

    /// A removal has the timestamp of the member that it has seen, so a later addition stays.
    private void changeSet(TableColumn column, @Nullable Object set, int flags) {
        boolean isNew = edit.inserted() != null || assigns(column);
        Bytes base = RowFields.encode(column.type(), set == null ? null : ArrayValue.EMPTY);
        if (isNew || !base.equals(format.base(before, column))) assign(column, base, flags);
        SortedMap<Bytes, @Nullable Object> added = RowCells.members(column, set);

        for (Cell old : RowCells.elements(before, column)) {
            if (!added.containsKey(old.element())) cells.add(ValueWrites.tombstoneOf(old));
            else if (!isNew
                    && !edit.intents()
                            .contains(
                                    new Intent(
                                            Intent.Kind.ADDS_MEMBER,
                                            column.number(),
                                            old.element()))
                    && old.value()
                            .equals(
                                    RowFields.encode(
                                            column.type().element(), added.get(old.element()))))
                added.remove(old.element());
        }
        for (Bytes member : added.keySet())
            cells.add(
                    Cell.value(
                            column.number(),
                            member,
                            RowFields.encode(column.type().element(), added.get(member)),
                            timestamp));
    }
}
