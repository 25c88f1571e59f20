package io.capstan.sql.dml;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Name;
import java.util.ArrayList;
import java.util.List;

/// Chooses the columns of a table that COPY transfers. They are the same in both directions.
public final class CopyColumns {
    private CopyColumns() {}

    /// The named columns; if there are no names, all that are not generated.
    public static List<TableColumn> of(TableDefinition table, List<String> names) {
        if (names.isEmpty())
            return table.columns().stream().filter(column -> !isGenerated(column)).toList();
        List<TableColumn> columns = new ArrayList<>();
        for (String name : names) {
            var unlocated = new Name(name, SqlException.NO_POSITION);
            TableColumn column =
                    table.columns()
                            .get(TargetColumns.positions(table, List.of(unlocated)).getFirst());
            if (isGenerated(column))
                throw SqlErrors.of(
                                SqlState.INVALID_COLUMN_REFERENCE,
                                "column \"%s\" is a generated column",
                                name)
                        .withDetail("Generated columns cannot be used in COPY.");
            columns.add(column);
        }
        return columns;
    }

    private static boolean isGenerated(TableColumn column) {
        return column.defaultValue() instanceof ColumnDefault.Generated;
    }
}
