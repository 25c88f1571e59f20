package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.table.RowFilter;
import io.capstan.sql.type.Collation;
import java.util.List;

/// Binds the WHERE of a published table. A stream evaluates it long after the commit and outside
/// any session, so it must depend on nothing but the row.
record RowFilterRules(SchemaEdit edit, TableDefinition table) {
    private static final String NOT_SIMPLE =
            "Only columns, constants, built-in operators, built-in data types, built-in collations, and immutable built-in functions are allowed.";
    private static final String MUTABLE =
            "User-defined or built-in mutable functions are not allowed.";
    private static final String USER_TYPE = "User-defined types are not allowed.";

    StoredExpression store(Expr condition) {
        Exprs.forEach(condition, this::checkWritten);
        var expressions = new TableExpressions(edit, table);
        RowExpression bound = expressions.scope().condition(condition, Clause.ROW_FILTER);
        Expressions.forEach(bound.expression(), RowFilterRules::checkBound);
        StoredExpression stored = expressions.store(bound);
        if (!stored.bindings().objects().isEmpty()) throw invalid(NOT_SIMPLE);
        requireBindable(stored);
        return stored;
    }

    private void checkWritten(Expr node) {
        switch (node) {
            case Expr.ScalarSubquery _,
                    Expr.Exists _,
                    Expr.ArraySubquery _,
                    Expr.SubqueryComparison _,
                    Expr.SessionValue _,
                    Expr.Subscript _,
                    Expr.Slice _,
                    Expr.FieldAccess _ ->
                    throw invalid(NOT_SIMPLE);
            case Expr.ColumnRef column when table.column(column.name()).isEmpty() -> {
                if (PublicationCandidate.SYSTEM_COLUMNS.contains(column.name()))
                    throw invalid("System columns are not allowed.");
                if (column.name().equals(table.name())) throw invalid(USER_TYPE);
            }
            default -> {}
        }
    }

    private static void checkBound(Expression node) {
        if (node instanceof Call call && isOfUser(call.function().definition()))
            throw invalid(
                    call.notation() == Call.Notation.OPERATOR
                            ? "User-defined operators are not allowed."
                            : MUTABLE);
        if (node.type().unsignedOid() >= SqlCatalog.FIRST_USER_OID) throw invalid(USER_TYPE);
        if (node.volatility() != Volatility.IMMUTABLE) throw invalid(MUTABLE);
        Collation collation = node.type().collation();
        if (collation != null
                && !collation.isDefault()
                && collation.oid() >= SqlCatalog.FIRST_USER_OID)
            throw invalid("User-defined collations are not allowed.");
    }

    private static boolean isOfUser(FunctionDefinition function) {
        return function.body() instanceof UserRoutine.Body || function.extension() != null;
    }

    /// A few immutable functions exist only in sessions.
    private void requireBindable(StoredExpression stored) {
        try {
            var _ =
                    RowFilter.bind(
                            edit.catalog(), table, List.of(stored), edit.context().functions());
        } catch (SqlException error) {
            throw invalid(
                    "A replication stream could not evaluate it: " + error.getMessage() + ".");
        }
    }

    private static SqlException invalid(String reason) {
        return new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED, "invalid publication WHERE expression")
                .withDetail(reason);
    }
}
