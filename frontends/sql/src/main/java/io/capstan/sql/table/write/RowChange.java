package io.capstan.sql.table.write;

import org.jspecify.annotations.Nullable;

/// An insert has no row `before`, a delete no row `after`. The row `before` is locked.
///
/// @param movedAs for a row that an update deletes from its partition: what it is in the new one
@SuppressWarnings("ArrayRecordComponent") // changes are never compared
public record RowChange(
        @Nullable Object @Nullable [] before,
        @Nullable Object @Nullable [] after,
        @Nullable Object @Nullable [] movedAs) {
    public RowChange(@Nullable Object @Nullable [] before, @Nullable Object @Nullable [] after) {
        this(before, after, null);
    }
}
