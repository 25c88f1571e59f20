package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Name;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Binds the SET clause of UPDATE or ON CONFLICT.
record AssignmentBinder(ExpressionBinder binder, Relation table) {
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
        SelectListBinder.checkLength(names.size());
        Map<Integer, Expression> values = new LinkedHashMap<>();
        var inParts = new BitSet();
        for (int i = 0; i < names.size(); i++) {
            Name name = names.get(i);
            int position = find(name);
            Column column = table.columns().get(position);
            Expression whole =
                    new SlotValue(
                            row.get(position),
                            column.type(),
                            table.name(),
                            column.name(),
                            SqlException.NO_POSITION);
            Expression value =
                    name.path().isEmpty()
                            ? binder.coercions().assign(operands.get(i), column)
                            : new PartAssignmentBinder(binder, name, operands.get(i))
                                    .bind(values.getOrDefault(position, whole));
            if (values.put(position, value) != null
                    && (name.path().isEmpty() || !inParts.get(position))) {
                throw SqlErrors.of(
                        SqlState.SYNTAX_ERROR,
                        "multiple assignments to same column \"%s\"",
                        column.name());
            }
            inParts.set(position, !name.path().isEmpty());
        }
        values.replaceAll((position, value) ->
                inParts.get(position)
                        ? PartAssignmentBinder.checked(
                                binder.coercions(), value, table.columns().get(position).type())
                        : value);
        return new Assignments(
                List.copyOf(values.keySet()), List.copyOf(values.values()), subqueries, row);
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
        if (Column.isSystemName(name.value()) && table instanceof BaseTable)
            throw SqlErrors.of(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot assign to system column \"%s\"",
                            name.value())
                    .at(name.position());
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
