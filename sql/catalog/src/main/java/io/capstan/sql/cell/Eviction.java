package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The cells that mend a row which breaks a key, and record all that it loses as conflicts. They
/// supersede only what was read.
///
/// @param puts to be written one after the other; only the last changes the row
public record Eviction(List<Mutation.Put> puts, int conflicts) {
    /// Deletes the row.
    public static Eviction ofRow(
            RowCells format, Bytes key, Cells row, Conflict.Kind kind, long unixMicros) {
        return of(format, new RowEdit(key, row, null, null, List.of()), kind, unixMicros);
    }

    /// Gives an orphan these values, by the numbers of their columns.
    public static Eviction ofColumns(
            RowCells format,
            Bytes key,
            Cells row,
            Map<Integer, @Nullable Object> values,
            long unixMicros) {
        WireWriter next = new WireWriter().u8(ValueEncoding.ROW_FORMAT);
        for (TableColumn column : format.table().columns())
            next.varint(column.number())
                    .raw(
                            values.containsKey(column.number())
                                    ? RowFields.encode(column.type(), values.get(column.number()))
                                    : format.field(row, column));
        return of(
                format,
                new RowEdit(key, row, null, next.take(), List.of()),
                Conflict.Kind.ORPHANED,
                unixMicros);
    }

    private static Eviction of(RowCells format, RowEdit edit, Conflict.Kind kind, long unixMicros) {
        var conflicts = new RowConflicts(format, edit.seen(), unixMicros);
        List<Conflict> lost = losses(format, edit, kind);
        // An update takes these out of their slots, and its writer has no clock for their records.
        if (edit.row() != null) lost.addAll(conflicts.toSweep());
        KvCells.RowWrite write = format.write(edit, new CellWriter(0, 0, null)).orElseThrow();
        List<Cell> records =
                new ArrayList<>(
                        conflicts.record(lost).all().stream()
                                .sorted(Comparator.comparingInt(cell -> -cell.value().length()))
                                .toList());
        // A large row has no room for a second copy, so the last put has as many records as it can.
        Cells last = write.cells();
        for (Iterator<Cell> rest = records.iterator(); rest.hasNext(); ) {
            Cells more = last.merge(Cells.of(rest.next()));
            if (more.encodedBytesAtMost() > RequestLimits.MAX_VALUE_BYTES
                    && more.encode().length() > RequestLimits.MAX_VALUE_BYTES) continue;
            last = more;
            rest.remove();
        }
        List<Mutation.Put> puts = new ArrayList<>(write.newEntries());
        if (!records.isEmpty())
            for (Bytes part : Cells.of(records).encodeInParts(RequestLimits.MAX_VALUE_BYTES))
                puts.add(new Mutation.Put(write.key(), part));
        puts.add(new Mutation.Put(write.key(), last.encode()));
        return new Eviction(puts, lost.size());
    }

    /// A counter that has only increments, and a column that is younger than the row, have a value
    /// but no cell for it.
    private static List<Conflict> losses(RowCells format, RowEdit edit, Conflict.Kind kind) {
        RowFields next = edit.row() == null ? null : RowFields.of(format.table(), edit.row());
        Cell marker = Objects.requireNonNull(RowCells.marker(edit.seen()));
        List<Conflict> lost = new ArrayList<>();
        for (TableColumn column : format.table().columns()) {
            Bytes field = format.field(edit.seen(), column);
            if (next != null && next.encoded(column).equals(field)) continue;
            ColumnValue value = ColumnValues.of(edit.seen(), column.number()).winner();
            Cell source = value == null ? marker : value.cell();
            lost.add(
                    new Conflict(
                            column.number(),
                            kind,
                            1,
                            new Conflict.Side(
                                    source.element(), ColumnValue.timestampOf(source), field),
                            next == null
                                    ? Conflict.Side.NONE
                                    : new Conflict.Side(Bytes.EMPTY, 0, next.encoded(column))));
        }
        return lost;
    }
}
