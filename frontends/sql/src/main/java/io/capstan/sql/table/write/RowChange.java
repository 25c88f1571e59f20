package io.capstan.sql.table.write;

import org.jspecify.annotations.Nullable;

/// An insert has no row `before`, a delete no row `after`. The row `before` is locked.
@SuppressWarnings("ArrayRecordComponent") // changes are never compared
public record RowChange(
        @Nullable Object @Nullable [] before, @Nullable Object @Nullable [] after) {}
