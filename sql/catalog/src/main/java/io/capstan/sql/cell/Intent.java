package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cell;

/// What a statement means beyond the row that it leaves. The row that it has read may be stale, so
/// a comparison with that cannot tell.
///
/// @param member the key of a set's member; otherwise empty
public record Intent(Kind kind, int column, Bytes member) {
    /// The first two concern the whole row.
    public enum Kind {
        /// The statement inserts the row only because it has found none.
        INSERTS_IF_ABSENT,
        /// An upsert has found the row, and wants it to exist.
        KEEPS_ROW,
        /// The column gets a value that does not depend on its old one, even if the two are equal.
        ASSIGNS,
        /// The same, but only if they differ.
        ASSIGNS_IF_CHANGED,
        /// Had the insert found the row, it would have computed the column from its old value.
        COMPUTES_IF_PRESENT,
        /// The member is added, even if the set has it.
        ADDS_MEMBER
    }

    public static Intent ofRow(Kind kind) {
        return of(kind, Cell.ROW);
    }

    public static Intent of(Kind kind, int column) {
        return new Intent(kind, column, Bytes.EMPTY);
    }
}
