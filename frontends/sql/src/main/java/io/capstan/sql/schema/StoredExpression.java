package io.capstan.sql.schema;

import java.util.List;
import java.util.function.UnaryOperator;

/// An expression in the catalog. It is kept as SQL, so the stored format does not depend on the
/// syntax tree.
///
/// @param sql the text that `pg_get_expr` shows
/// @param columns the numbers of the columns that it uses
public record StoredExpression(String sql, List<Integer> columns) {
    public StoredExpression {
        columns = List.copyOf(columns);
    }

    public StoredExpression mapSql(UnaryOperator<String> change) {
        return new StoredExpression(change.apply(sql), columns);
    }
}
