package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;

/// Binds the WHERE of a published table. A stream evaluates it long after the commit and outside
/// any session, so it must depend on nothing but the row.
record RowFilterRules(SchemaEdit edit, TableDefinition table) {
    StoredExpression store(Expr condition) {
        var expressions = new TableExpressions(edit, table);
        return expressions.store(expressions.scope().condition(condition, Clause.ROW_FILTER));
    }
}
