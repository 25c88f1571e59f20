package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/// The cells that mend a row which breaks a key, and record each value that it loses as a conflict.
/// They supersede only what was read.
public record Eviction(List<Mutation.Put> puts, int conflicts) {
    /// Deletes the row.
    public static Eviction ofRow(
            RowCells format, Bytes key, Cells row, Conflict.Kind kind, long unixMicros) {
        return of(
                format, new RowEdit(key, row, null, null, List.of()), _ -> true, kind, unixMicros);
    }

    /// Sets the columns to NULL. Empty if another constraint has a say in that.
    public static Optional<Eviction> ofColumns(
            RowCells format, Bytes key, Cells row, List<Integer> columns, long unixMicros) {
        TableDefinition table = format.table();
        if (columns.stream().anyMatch(number -> isConstrained(format, table.column(number))))
            return Optional.empty();
        WireWriter next = new WireWriter().u8(ValueEncoding.ROW_FORMAT);
        for (TableColumn column : table.columns())
            next.varint(column.number())
                    .raw(
                            columns.contains(column.number())
                                    ? RowFields.encode(column.type(), null)
                                    : format.field(row, column));
        return Optional.of(
                of(
                        format,
                        new RowEdit(key, row, null, next.take(), List.of()),
                        columns::contains,
                        Conflict.Kind.ORPHANED,
                        unixMicros));
    }

    private static boolean isConstrained(RowCells format, TableColumn column) {
        return column.notNull()
                || column.type().isDomain()
                || format.constraints().claimed().contains(column.number())
                || !format.table().columnsGeneratedFrom(column.number()).isEmpty()
                || format.table().checks().stream()
                        .anyMatch(check -> check.condition().columns().contains(column.number()));
    }

    private static Eviction of(
            RowCells format,
            RowEdit edit,
            IntPredicate isLost,
            Conflict.Kind kind,
            long unixMicros) {
        List<Conflict> lost = new ArrayList<>();
        for (TableColumn column : format.table().columns()) {
            ColumnValue value = ColumnValues.of(edit.seen(), column.number()).winner();
            if (value != null && isLost.test(column.number()))
                lost.add(
                        new Conflict(
                                column.number(),
                                kind,
                                1,
                                new Conflict.Side(
                                        value.cell().element(),
                                        value.timestamp(),
                                        format.field(edit.seen(), column)),
                                Conflict.Side.NONE));
        }
        KvCells.RowWrite write = format.write(edit, new CellWriter(0, 0, null)).orElseThrow();
        List<Mutation.Put> puts = new ArrayList<>(write.newEntries());
        puts.add(
                new Mutation.Put(
                        write.key(),
                        write.cells()
                                .merge(
                                        new RowConflicts(format, edit.seen(), unixMicros)
                                                .record(lost))
                                .encode()));
        return new Eviction(puts, lost.size());
    }
}
