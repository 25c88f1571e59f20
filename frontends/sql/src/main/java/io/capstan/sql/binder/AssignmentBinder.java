package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.ElementAssignment;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Binds the SET clause of UPDATE or ON CONFLICT.
record AssignmentBinder(ExpressionBinder binder, Relation table) {
    Assignments bind(List<Dml.Assignment> clauses, SlotList row) {
        List<Name> names = new ArrayList<>();
        List<List<Expr>> subscripts = new ArrayList<>();
        List<Operand> operands = new ArrayList<>();
        List<Compute.Output> subqueries = new ArrayList<>();
        for (Dml.Assignment clause : clauses) {
            names.addAll(clause.columns());
            clause.columns().forEach(_ -> subscripts.add(clause.subscripts()));
            operands.addAll(
                    clause.columns().size() == 1
                            ? List.of(binder.valueOrDefault(clause.value()))
                            : subqueryFields(clause, subqueries));
        }
        SelectListBinder.checkLength(names.size());
        Map<Integer, Expression> values = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            int position = find(names.get(i));
            Column column = table.columns().get(position);
            Expression value =
                    subscripts.get(i).isEmpty()
                            ? binder.coercions().assign(operands.get(i), column)
                            : withElement(
                                    values.getOrDefault(
                                            position,
                                            new SlotValue(
                                                    row.get(position),
                                                    column.type(),
                                                    table.name(),
                                                    column.name(),
                                                    SqlException.NO_POSITION)),
                                    column,
                                    subscripts.get(i),
                                    operands.get(i),
                                    names.get(i));
            Expression earlier = values.put(position, value);
            if (earlier != null
                    && !(earlier instanceof ElementAssignment
                            && value instanceof ElementAssignment)) {
                throw SqlErrors.of(
                        SqlState.SYNTAX_ERROR,
                        "multiple assignments to same column \"%s\"",
                        column.name());
            }
        }
        return new Assignments(
                List.copyOf(values.keySet()), List.copyOf(values.values()), subqueries, row);
    }

    private Expression withElement(
            Expression array, Column column, List<Expr> subscripts, Operand value, Name target) {
        if (column.type().is(SqlType.JSONB)) {
            throw SqlException.unsupported("assignment to a part of a jsonb column")
                    .withHint("Use jsonb_set.")
                    .at(target.position());
        }
        if (!column.type().isArray()) {
            throw CompositeBinder.cannotSubscript(column.type()).at(target.position());
        }
        if (Constant.DEFAULT.equals(value.value())) {
            throw SqlException.unsupported("setting an array element to DEFAULT")
                    .at(value.position());
        }
        return new ElementAssignment(
                array,
                subscripts.stream()
                        .map(at -> new CompositeBinder(binder).subscript(at, 0))
                        .toList(),
                binder.coercions()
                        .assign(value, new Column(column.name(), column.type().element(), 0)));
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
