package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a transaction has done to one row of an available table.
///
/// @param seen what it had read there
/// @param inserted the row as the transaction has inserted it; null if it has not
/// @param row null if the row is deleted
/// @param upserted the counters whose inserted values are increments, since a conflict would have
///   updated them
/// @param insisted what is written even if it keeps its value
public record RowEdit(
        Bytes key,
        Cells seen,
        @Nullable Bytes inserted,
        @Nullable Bytes row,
        List<Integer> upserted,
        List<CellName> insisted) {
    /// `member` is the key of a set's member, or empty for a whole column.
    public record CellName(int column, Bytes member) {
        /// An upsert wants the row to exist.
        public static final CellName ROW = new CellName(Cell.ROW, Bytes.EMPTY);
    }

    /// After a further write, by a statement whose ON CONFLICT updates these columns.
    public RowEdit with(@Nullable Bytes next, List<Integer> onConflict, List<CellName> assigned) {
        return row == null
                ? new RowEdit(key, seen, next, next, onConflict, List.of())
                : new RowEdit(
                        key,
                        seen,
                        inserted,
                        next,
                        upserted,
                        insisted.isEmpty()
                                ? assigned
                                : Stream.concat(insisted.stream(), assigned.stream())
                                        .distinct()
                                        .toList());
    }
}
