package io.capstan.sql.schema;

import io.capstan.sql.parser.StoredExpressions;
import io.capstan.sql.relation.Bindings;
import java.util.List;
import java.util.function.UnaryOperator;

/// An expression in the catalog. It is kept as SQL, so the stored format does not depend on the
/// syntax tree.
///
/// @param sql the text that `pg_get_expr` shows
/// @param columns the numbers of the columns that it names. A whole row, `t.*`, names none.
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

    public boolean hasWholeRow() {
        return StoredExpressions.hasWholeRow(sql);
    }

    public boolean reads(int column) {
        return columns.contains(column) || hasWholeRow();
    }

    /// The same for a table of this name.
    public StoredExpression inTable(String name) {
        return mapSql(text -> StoredExpressions.renameWholeRows(text, _ -> name));
    }

    /// Whether both compute the same from columns of the same names.
    public boolean meansSameAs(StoredExpression other) {
        return inTable("t").sql.equals(other.inTable("t").sql)
                && (!bindings.areRecorded()
                        || !other.bindings.areRecorded()
                        || bindings.objects().equals(other.bindings.objects()));
    }
}
