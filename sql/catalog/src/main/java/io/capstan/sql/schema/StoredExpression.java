package io.capstan.sql.schema;

import io.capstan.sql.relation.Bindings;
import java.util.List;
import java.util.function.UnaryOperator;

/// An expression in the catalog. It is kept as SQL, so the stored format does not depend on the
/// syntax tree.
///
/// @param sql the text that `pg_get_expr` shows
/// @param columns the numbers of the columns that it uses
public record StoredExpression(String sql, List<Integer> columns, Bindings bindings) {
    public StoredExpression {
        columns = List.copyOf(columns);
    }

    public StoredExpression(String sql, List<Integer> columns) {
        this(sql, columns, Bindings.NONE);
    }

    public StoredExpression mapSql(UnaryOperator<String> change) {
        return new StoredExpression(change.apply(sql), columns, bindings);
    }

    public StoredExpression with(Bindings newBindings) {
        return new StoredExpression(sql, columns, newBindings);
    }

    /// Whether both compute the same from columns of the same names.
    public boolean meansSameAs(StoredExpression other) {
        return sql.equals(other.sql)
                && (!bindings.areRecorded()
                        || !other.bindings.areRecorded()
                        || bindings.objects().equals(other.bindings.objects()));
    }
}
