package io.capstan.sql.relation;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cursors of a session, as WHERE CURRENT OF sees them.
public interface CursorPositions {
    /// The primary key of the table's row on which the cursor stands. Throws if there is none.
    List<@Nullable Object> currentKey(String cursor, BaseTable table);

    /// Throws if the row that has that key and this `xmin` may be another than the fetched one.
    void requireFetchedRow(String cursor, @Nullable Object version);
}
