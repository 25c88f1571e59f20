package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.schema.TableColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The conflicts of one row: its [records][ConflictRecords], and the values that have lost and are
/// still in their slots.
public final class RowConflicts {
    private final ConflictRecords records;
    private final long timestamp;
    private final List<Conflict> unrecorded = new ArrayList<>();
    private final List<Cell> removals = new ArrayList<>();

    public RowConflicts(RowCells format, Cells row, long unixMicros) {
        records = new ConflictRecords(row, unixMicros / 1_000_000);
        timestamp = Math.max(1_000 * unixMicros, RowCells.newestTimestamp(row) + 1);
        for (TableColumn column : format.table().columns()) {
            ColumnValues values = ColumnValues.of(row, column.number());
            for (ColumnValue value : values.all()) {
                if (value.equals(values.winner())) continue;
                if (format.isConflict(values, value)) unrecorded.add(values.conflictOf(value));
                // One that yields wins again if a deletion arrives that precedes only its own
                // insert.
                if (values.winner() == null || !value.has(ColumnValue.YIELDS)) remove(value);
            }
        }
        unrecorded.removeIf(records::has);
        if (RowCells.marker(row) != null) return;
        // An update that was later than the row's deletion has left them.
        for (Cell note : RowCells.ofColumn(row, ReferenceNotes.COLUMN))
            if (note.kind() == Cell.Kind.VALUE) removals.add(ValueWrites.tombstoneOf(note));
    }

    private void remove(ColumnValue lost) {
        removals.add(ValueWrites.tombstoneOf(lost.cell()));
        if (lost.has(ColumnValue.IN_BASE) && lost.content() != null)
            removals.add(Cell.tombstone(lost.cell().column(), Bytes.EMPTY, lost.timestamp()));
    }

    public List<Conflict> all() {
        return Stream.concat(records.all().stream(), unrecorded.stream()).toList();
    }

    /// Those that [#sweep] records.
    public List<Conflict> toSweep() {
        return unrecorded.stream()
                .filter(conflict -> conflict.kind() != Conflict.Kind.DUPLICATE)
                .toList();
    }

    /// The cells that turn lost values into records, which expire. The row must be that of all
    /// replicas.
    public Cells sweep() {
        return Cells.of(removals).merge(record(toSweep()));
    }

    /// The cells that add these to the row's records.
    public Cells record(List<Conflict> conflicts) {
        return Cells.of(records.add(conflicts, timestamp, RequestLimits.MAX_VALUE_BYTES));
    }
}
