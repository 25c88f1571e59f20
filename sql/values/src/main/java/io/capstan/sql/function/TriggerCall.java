package io.capstan.sql.function;

import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One firing of a trigger, as its function sees it. Rows have the table's visible columns.
///
/// @param oldRow null for INSERT and for a statement trigger
/// @param newRow null for DELETE and for a statement trigger
public record TriggerCall(
        Trigger trigger,
        String operation,
        @Nullable RecordValue oldRow,
        @Nullable RecordValue newRow,
        List<TransitionTable> transitionTables,
        SystemValues systemValues) {
    /// Gives a system column of the old or the new row, such as `xmin`.
    public interface SystemValues {
        @Nullable Object get(boolean ofNewRow, String column);
    }

    /// What is the same for all firings. `timing` is `BEFORE`, `AFTER` or `INSTEAD OF`.
    ///
    /// @param rowType that of the table's whole rows
    public record Trigger(
            String name,
            String timing,
            boolean forEachRow,
            List<String> arguments,
            int tableOid,
            String schemaName,
            String tableName,
            SqlType rowType) {}

    /// The rows that the statement has changed, under the name from REFERENCING.
    public record TransitionTable(String name, List<@Nullable Object[]> rows) {}
}
