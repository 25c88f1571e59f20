package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import org.jspecify.annotations.Nullable;

/// The row [StorageKeys#HELD_TOTALS]: the one count of a database's held transactions. Its lock
/// orders all their changes.
public record HeldTotals(long lastId, long count) {
    public static HeldTotals decode(@Nullable Bytes row) {
        return row == null
                ? new HeldTotals(0, 0)
                : new HeldTotals(row.longAt(0), row.longAt(Long.BYTES));
    }

    public Bytes encode() {
        return Bytes.ofLong(lastId).concat(Bytes.ofLong(count));
    }

    /// `1 held transaction`
    public String describe() {
        return count + (count == 1 ? " held transaction" : " held transactions");
    }
}
