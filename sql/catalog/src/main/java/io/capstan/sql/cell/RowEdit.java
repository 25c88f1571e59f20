package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cells;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a transaction has done to one row of an available table.
///
/// @param seen what it had read there
/// @param inserted the row as the transaction has inserted it; null if it has not
/// @param row null if the row is deleted
/// @param intents those of its statements, since the row last began to exist
public record RowEdit(
        Bytes key,
        Cells seen,
        @Nullable Bytes inserted,
        @Nullable Bytes row,
        List<Intent> intents) {
    /// After a further write.
    public RowEdit with(@Nullable Bytes next, List<Intent> more) {
        if (row == null) return new RowEdit(key, seen, next, next, more);
        return new RowEdit(
                key,
                seen,
                inserted,
                next,
                intents.isEmpty()
                        ? more
                        : Stream.concat(intents.stream(), more.stream()).distinct().toList());
    }

    boolean has(Intent.Kind kind, int column) {
        for (Intent intent : intents)
            if (intent.kind() == kind && intent.column() == column) return true;
        return false;
    }
}
