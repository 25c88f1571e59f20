package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.plan.Source;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.CursorPositions;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One column of the primary key of the row on which a cursor stands. WHERE CURRENT OF compares
/// each column of the key with such a value, so it is planned as a lookup.
record CursorKey(Expression cursorName, BaseTable table, int part, SqlType type)
        implements Expression {
    static Expression condition(ExpressionBinder binder, Expr cursorName, Source.Stored target) {
        List<Expression> key = target.primaryKey();
        if (key.isEmpty()) throw SqlException.unsupported("WHERE CURRENT OF for this table");
        Expression name = binder.coercions().explicit(binder.operand(cursorName), SqlType.TEXT);
        List<Expression> equalities = new ArrayList<>();
        for (Expression column : key) {
            var value = new CursorKey(name, target.table(), equalities.size(), column.type());
            equalities.add(
                    binder.coercions()
                            .operator(
                                    FunctionCatalog.builtIn("="),
                                    new Operand(column, SqlException.NO_POSITION),
                                    new Operand(value, SqlException.NO_POSITION)));
        }
        Expression hasKey =
                key.size() == 1 ? equalities.getFirst() : new LogicalExpression.And(equalities);
        return FetchedRowCheck.versionOf(target)
                .<Expression>map(version ->
                        new LogicalExpression.And(
                                List.of(hasKey, new FetchedRowCheck(name, hasKey, version))))
                .orElse(hasKey);
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        if (!(cursorName.evaluate(execution) instanceof String name))
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "the cursor variable is null");
        return execution
                .functions()
                .service(CursorPositions.class)
                .currentKey(name, table)
                .get(part);
    }

    @Override
    public List<Expression> operands() {
        return List.of(cursorName);
    }

    @Override
    public Object attributes() {
        return part;
    }

    @Override
    public Volatility volatility() {
        return Volatility.STABLE;
    }

    @Override
    public String sql() {
        return "CURRENT OF " + cursorName.sql();
    }
}
