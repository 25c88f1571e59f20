package io.capstan.sql.cell;

import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The values in one column of a row. A writer removes those that it has read, so several are there
/// only after concurrent writes.
///
/// @param winner what queries see; null if the row does not exist, or has no value here
record ColumnValues(List<ColumnValue> all, @Nullable ColumnValue winner) {
    static ColumnValues of(Cells row, int column) {
        List<ColumnValue> all = read(RowCells.ofColumn(row, column));
        Cell marker = RowCells.marker(row);
        ColumnValue winner = null;
        for (ColumnValue value : all)
            if (marker != null
                    && value.content() != null
                    && belongsToRow(value, marker, row)
                    && (winner == null || value.beats(winner))) winner = value;
        return new ColumnValues(all, winner);
    }

    /// Otherwise it is left over from a deleted row. A plain insert replaces all older values
    /// anyway, except in columns that its node does not know yet.
    private static boolean belongsToRow(ColumnValue value, Cell marker, Cells row) {
        if (value.timestamp() >= marker.timestamp()) return true;
        Cell first = row.all().getFirst();
        return marker.element().isEmpty()
                && (first.kind() != Cell.Kind.ROW_DELETION
                        || value.timestamp() > first.timestamp());
    }

    /// The base cell comes first. If it has the value of a slot, the two count as one.
    private static List<ColumnValue> read(List<Cell> column) {
        List<ColumnValue> values = new ArrayList<>(1);
        ColumnValue base = null;
        for (Cell cell : column) {
            if (cell.kind() != Cell.Kind.VALUE) continue;
            if (cell.element().isEmpty()) base = ColumnValue.of(cell);
            if (!ColumnValue.isInSlot(cell)) continue;
            ColumnValue value = ColumnValue.of(cell);
            if (!value.has(ColumnValue.IN_BASE)) values.add(value);
            else if (base == null || base.compareTimes(value) != 0)
                values.add(new ColumnValue(cell, null));
            else {
                values.add(new ColumnValue(cell, base.content()));
                base = null;
            }
        }
        if (base != null) values.add(base);
        return values;
    }

    boolean isLost(ColumnValue value) {
        return winner == null || !(value.equals(winner) || value.agreesWith(winner));
    }

    Conflict conflictOf(ColumnValue lost) {
        int column = lost.cell().column();
        if (winner == null)
            return new Conflict(
                    column, Conflict.Kind.DELETED, 1, lost.asSide(), Conflict.Side.NONE);
        return new Conflict(
                column,
                lost.has(ColumnValue.YIELDS) ? Conflict.Kind.DUPLICATE : Conflict.Kind.OVERWRITTEN,
                1,
                lost.asSide(),
                winner.asSide());
    }
}
