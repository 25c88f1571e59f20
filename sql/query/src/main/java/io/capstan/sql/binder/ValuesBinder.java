package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Binds VALUES outside INSERT, where each column gets the common type of its values.
record ValuesBinder(BindingState state, Scope scope) {
    static final String TABLE_NAME = "*VALUES*";

    BoundFrom bind(Query.Values values) {
        BindingState.Mark mark = state.mark();
        var list = new SelectListBinder(new ExpressionBinder(state, scope, Clause.VALUES));
        List<List<Operand>> rows = new ArrayList<>();
        for (List<Expr> row : values.rows()) {
            rows.add(list.expand(row));
            checkLength(rows.getLast().size(), rows.getFirst().size(), row);
        }
        List<NamedValue> columns =
                IntStream.range(0, rows.getFirst().size()).mapToObj(i -> column(rows, i)).toList();
        List<List<Expression>> converted =
                rows.stream().map(row -> convert(state.coercions, row, columns)).toList();
        return BoundFrom.unnamed(
                new SourceOperator.OfValues(converted, NamedValue.slots(columns)),
                rows.size(),
                columns,
                state.dependencies(mark));
    }

    private NamedValue column(List<List<Operand>> rows, int index) {
        SqlType type =
                state.coercions.commonType(
                        "VALUES", rows.stream().map(row -> row.get(index)).toList());
        String name = "column" + (index + 1);
        return new NamedValue(
                name, state.newColumn(TABLE_NAME, name, type), SqlException.NO_POSITION);
    }

    static List<Expression> convert(
            Coercions coercions, List<Operand> row, List<NamedValue> columns) {
        return IntStream.range(0, row.size())
                .mapToObj(i -> coercions.implicit(row.get(i), columns.get(i).type()))
                .toList();
    }

    static void checkLength(int length, int expected, List<Expr> row) {
        if (length != expected) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR, "VALUES lists must all be the same length")
                    .at(Exprs.start(row.getFirst()));
        }
    }
}
