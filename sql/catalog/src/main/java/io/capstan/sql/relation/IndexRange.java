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
///
/// @param skipsNulls whether the entries with NULL in the next column are not worth reading
public record IndexRange(
        List<@Nullable Object> prefix,
        @Nullable Bound lower,
        @Nullable Bound upper,
        boolean skipsNulls) {
    public static final IndexRange ALL = new IndexRange(Collections.emptyList(), null, null);

    public IndexRange(List<@Nullable Object> prefix, @Nullable Bound lower, @Nullable Bound upper) {
        this(prefix, lower, upper, false);
    }

    /// One end of the range.
    public record Bound(Object value, boolean inclusive) {}
}
