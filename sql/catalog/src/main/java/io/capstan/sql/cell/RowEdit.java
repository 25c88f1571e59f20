package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cells;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a transaction has done to one row of an available table.
///
/// @param seen what it had read there
/// @param inserted the row as the transaction has inserted it; null if it has not
/// @param row null if the row is deleted
/// @param upserted the counters whose inserted values are increments, since a conflict would have
///   updated them
public record RowEdit(
        Bytes key,
        Cells seen,
        @Nullable Bytes inserted,
        @Nullable Bytes row,
        List<Integer> upserted) {
    /// After a further write, by a statement whose ON CONFLICT updates these columns.
    public RowEdit with(@Nullable Bytes next, List<Integer> onConflict) {
        return row == null
                ? new RowEdit(key, seen, next, next, onConflict)
                : new RowEdit(key, seen, inserted, next, upserted);
    }
}
