package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.execution.Subplan;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.relation.Column;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Binds the rows of INSERT. Each value is converted straight to the type of its column, so the
/// rows of VALUES need no common type, and may contain DEFAULT.
///
/// @param written the statement's list of columns, in which several entries may be parts of one
///   target; empty if it has none
record InsertSourceBinder(
        BindingState state, Scope scope, List<Column> targets, List<Name> written) {
    QueryPlan bind(Query query) {
        state.descend(1);
        Subplan rows =
                query.body() instanceof Query.Values values && query.equals(Query.of(values))
                        ? values(values.rows())
                        : select(query);
        state.ascend(1);
        return new QueryPlan(
                targets.stream()
                        .limit(rows.outputs().size())
                        .map(column -> new OutputColumn(column.name(), column.type(), 0, 0))
                        .toList(),
                rows);
    }

    private Subplan select(Query query) {
        BoundQuery bound = new QueryBinder(state, scope).bindKeepingUnknowns(query);
        return new Subplan(
                state.planner.plan(bound.query()).operator(),
                assign(NamedValue.operands(bound.columns())));
    }

    private Subplan values(List<List<Expr>> rows) {
        var binder =
                new ExpressionBinder(
                        state, scope, rows.size() == 1 ? Clause.SINGLE_ROW_VALUES : Clause.VALUES);
        List<List<Expression>> converted = new ArrayList<>();
        int width = -1;
        for (List<Expr> row : rows) {
            List<Operand> values = new SelectListBinder(binder).expandWithDefaults(row);
            if (width < 0) width = values.size();
            ValuesBinder.checkLength(values.size(), width, row);
            converted.add(assign(values));
        }
        if (rows.size() == 1) {
            return singleRow(binder.calls(), converted.getFirst());
        }
        List<SlotValue> columns =
                state.newColumns(
                        ValuesBinder.TABLE_NAME, targets.subList(0, converted.getFirst().size()));
        return new Subplan(
                new SourceOperator.OfValues(converted, SlotList.of(columns)), List.copyOf(columns));
    }

    /// A single row may call set-returning functions, like a select list.
    private Subplan singleRow(SelectCalls calls, List<Expression> values) {
        Operator rows = SourceOperator.oneRow();
        for (List<ProjectSet.SetCall> level : calls.takeSetCalls(values)) {
            rows = new ProjectSet(rows, level, state.slots.allocate());
        }
        return new Subplan(rows, values);
    }

    private Expression fromParts(Column target, List<Operand> row) {
        var binder = new ExpressionBinder(state, scope, Clause.VALUES);
        Expression value = new Constant(null, target.type().base());
        for (int i = 0; i < written.size(); i++) {
            if (!written.get(i).value().equals(target.name())) continue;
            if (written.get(i).path().isEmpty()) return state.coercions.assign(row.get(i), target);
            value = new PartAssignmentBinder(binder, written.get(i), row.get(i)).bind(value);
        }
        return PartAssignmentBinder.checked(state.coercions, value, target.type());
    }

    List<Expression> assign(List<Operand> row) {
        int expected = Math.max(targets.size(), written.size());
        if (row.size() > expected) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR,
                            "INSERT has more expressions than target columns")
                    .at(row.get(expected).position());
        }
        if (row.size() < written.size()) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR,
                            "INSERT has more target columns than expressions")
                    .at(written.get(row.size()).position());
        }
        if (written.stream().anyMatch(name -> !name.path().isEmpty()))
            return targets.stream().map(target -> fromParts(target, row)).toList();
        return IntStream.range(0, row.size())
                .mapToObj(i -> state.coercions.assign(row.get(i), targets.get(i)))
                .toList();
    }
}
