package io.capstan.sql.relation;

import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows that are computed on demand. A cursor holds no resources, so it can be abandoned.
@FunctionalInterface
public interface RowCursor {
    /// The next row, or null after the last one.
    @Nullable Object @Nullable [] next();

    static RowCursor of(List<@Nullable Object[]> rows) {
        Iterator<@Nullable Object[]> remaining = rows.iterator();
        return () -> remaining.hasNext() ? remaining.next() : null;
    }
}
