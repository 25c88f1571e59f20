package io.capstan.sqlstore.change;

import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType;
import java.util.List;

/// Whether the stored rows of a table have the same JSON and types after a change of the catalog,
/// but for new columns that are null. If not, a receiver's copy differs until each row is written.
final class RowTexts {
    private RowTexts() {}

    static boolean stay(SqlCatalog before, SqlCatalog after, int oid) {
        TableDefinition was = before.table(oid);
        TableDefinition is = after.table(oid);
        return was.columns().stream()
                        .allMatch(column ->
                                is.position(column.number()) >= 0
                                        && stays(column, is.column(column.number())))
                && is.columns().stream()
                        .filter(column -> was.position(column.number()) < 0)
                        .allMatch(added -> isNullIn(before.withDescendants(was), added));
    }

    private static boolean stays(TableColumn before, TableColumn after) {
        SqlType was = before.type();
        SqlType is = after.type();
        return (was.kind() == is.kind() || (was.is(SqlType.VARCHAR) && is.is(SqlType.TEXT)))
                && KeyTexts.stays(KeyTexts.fieldOf(before), KeyTexts.fieldOf(after));
    }

    /// An inheriting table may have had the column, with values, before its parent.
    private static boolean isNullIn(List<TableDefinition> tables, TableColumn added) {
        return added.missingValue() == null
                && tables.stream()
                        .flatMap(table -> table.columns().stream())
                        .noneMatch(column -> column.name().equals(added.name()));
    }
}
