package io.capstan.sql.relation;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The entries of an index whose first columns equal `prefix`, and whose next column is within the
/// bounds. `lower` is the smaller value, also for a descending column. A null in `prefix` selects
/// the entries with NULL there.
///
/// A reader may return more rows, such as those with NULL in the bounded column: the query checks
/// its conditions again.
public record IndexRange(
        List<@Nullable Object> prefix, @Nullable Bound lower, @Nullable Bound upper) {
    public static final IndexRange ALL = new IndexRange(Collections.emptyList(), null, null);

    /// One end of the range.
    public record Bound(Object value, boolean inclusive) {}
}
