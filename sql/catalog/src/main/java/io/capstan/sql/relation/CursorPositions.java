package io.capstan.sql.relation;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cursors of a session, as WHERE CURRENT OF sees them.
public interface CursorPositions {
    /// The primary key of the table's row on which the cursor stands. Throws if there is none.
    List<@Nullable Object> currentKey(String cursor, BaseTable table);
}
