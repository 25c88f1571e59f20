package io.capstan.sql.table.write;

import io.capstan.sql.schema.WriteOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An insert has no row `before`, a delete no row `after`. The row `before` is locked.
///
/// @param movedAs for a row that an update deletes from its partition: what it is in the new one
@SuppressWarnings("ArrayRecordComponent") // changes are never compared
public record RowChange(
        @Nullable Object @Nullable [] before,
        @Nullable Object @Nullable [] after,
        @Nullable Object @Nullable [] movedAs) {
    /// What a statement trigger gets.
    static final RowChange NONE = new RowChange(null, null);

    public RowChange(@Nullable Object @Nullable [] before, @Nullable Object @Nullable [] after) {
        this(before, after, null);
    }

    public static List<RowChange> inserting(List<@Nullable Object[]> rows) {
        List<RowChange> changes = new ArrayList<>(rows.size());
        for (@Nullable Object[] row : rows) changes.add(new RowChange(null, row));
        return changes;
    }

    public WriteOperation operation() {
        return before == null
                ? WriteOperation.INSERT
                : after == null ? WriteOperation.DELETE : WriteOperation.UPDATE;
    }

    /// The new row, or the deleted one.
    public @Nullable Object[] result() {
        return after != null ? after : Objects.requireNonNull(before);
    }
}
