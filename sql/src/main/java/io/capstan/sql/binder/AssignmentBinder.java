package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Table;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Name;
import java.util.ArrayList;
import java.util.List;

/// Binds the SET clause of UPDATE or ON CONFLICT.
record AssignmentBinder(ExpressionBinder binder, Table table) {
    Assignments bind(List<Dml.Assignment> clauses, SlotList row) {
        List<Name> names = new ArrayList<>();
        List<Operand> operands = new ArrayList<>();
        List<Compute.Output> subqueries = new ArrayList<>();
        for (Dml.Assignment clause : clauses) {
            names.addAll(clause.columns());
            operands.addAll(
                    clause.columns().size() == 1
                            ? List.of(binder.valueOrDefault(clause.value()))
                            : subqueryFields(clause, subqueries));
        }
        List<Integer> columns = new ArrayList<>();
        List<Expression> values = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            int column = find(names.get(i));
            values.add(binder.coercions().assign(operands.get(i), table.columns().get(column)));
            if (columns.contains(column)) {
                throw new SqlException(
                        SqlState.SYNTAX_ERROR,
                        "multiple assignments to same column \"" + names.get(i).value() + "\"");
            }
            columns.add(column);
        }
        return new Assignments(columns, values, subqueries, row);
    }

    private List<Operand> subqueryFields(Dml.Assignment clause, List<Compute.Output> subqueries) {
        var subquery = (Expr.ScalarSubquery) clause.value();
        Expression row = new SubqueryBinder(binder).row(subquery.query());
        if (row.type().fields().size() != clause.columns().size()) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR,
                            "number of columns does not match number of values")
                    .at(subquery.position());
        }
        int slot = binder.state().slots.allocate();
        subqueries.add(new Compute.Output(row, slot));
        SlotValue result =
                binder.state().computedValue(slot, row.type(), row.sql(), subquery.position());
        return NamedValue.operands(
                CompositeBinder.fieldsOf(new Operand(result, subquery.position())));
    }

    private int find(Name name) {
        List<Column> columns = table.columns();
        for (int i = 0; i < columns.size(); i++) {
            if (!columns.get(i).hidden() && columns.get(i).name().equals(name.value())) {
                return i;
            }
        }
        throw new SqlException(
                        SqlState.UNDEFINED_COLUMN,
                        "column \""
                                + name.value()
                                + "\" of relation \""
                                + table.name()
                                + "\" does not exist")
                .at(name.position());
    }
}
