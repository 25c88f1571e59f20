package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Append;
import io.capstan.sql.execution.Distinct;
import io.capstan.sql.execution.HashSetOperation;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.RecursiveUnion;
import io.capstan.sql.execution.Subplan;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.plan.CandidatePlan;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// Binds UNION, INTERSECT or EXCEPT. The result has the names of the left query and the common
/// types of both.
final class SetOperationBinder {
    private final BindingState state;
    private final Query.SetOperation operation;
    private final BindingState.Mark mark;

    /// Both queries, planned and converted to the types of `columns`.
    record Inputs(Subplan left, Subplan right, List<NamedValue> columns, double rows) {}

    SetOperationBinder(BindingState state, Query.SetOperation operation) {
        this.state = state;
        this.operation = operation;
        this.mark = state.mark();
    }

    BoundFrom bind(Scope scope) {
        BoundQuery left = bindSide(operation.left(), scope);
        BindingState.Mark beforeRight = state.mark();
        BoundQuery right = bindSide(operation.right(), scope);
        if (operation.operator() != Query.SetOperator.UNION && operation.all()) {
            WithBinder.refuseRecursion(state, mark, "within " + operation.operator());
        } else if (operation.operator() == Query.SetOperator.EXCEPT) {
            WithBinder.refuseRecursion(state, beforeRight, "within EXCEPT");
        }
        return combine(match(left, right));
    }

    BoundQuery bindSide(Query side, Scope scope) {
        new LockingClauses(state, side.locking()).refuseWith(true, "UNION/INTERSECT/EXCEPT");
        return new QueryBinder(state, scope).bindKeepingUnknowns(side);
    }

    Inputs match(BoundQuery left, BoundQuery right) {
        if (left.columns().size() != right.columns().size()) {
            int position =
                    right.columns().isEmpty()
                            ? SqlException.NO_POSITION
                            : right.columns().getFirst().position();
            throw new SqlException(
                            SqlState.SYNTAX_ERROR,
                            "each "
                                    + operation.operator()
                                    + " query must have the same number of columns")
                    .at(position);
        }
        List<NamedValue> columns = new ArrayList<>();
        for (int i = 0; i < left.columns().size(); i++) {
            columns.add(column(left.columns().get(i), right.columns().get(i)));
        }
        CandidatePlan leftPlan = state.planner.plan(left.query());
        CandidatePlan rightPlan = state.planner.plan(right.query());
        return new Inputs(
                convert(leftPlan, left, columns),
                convert(rightPlan, right, columns),
                columns,
                leftPlan.rows() + rightPlan.rows());
    }

    private NamedValue column(NamedValue left, NamedValue right) {
        String construct = operation.operator().name();
        SqlType type = Coercions.commonType(construct, List.of(left.operand(), right.operand()));
        int position =
                right.type().is(type) && !left.type().is(type) ? right.position() : left.position();
        var column =
                new NamedValue(
                        left.name(), state.newColumn(construct, left.name(), type), position);
        boolean comparesRows = !operation.all() || operation.operator() != Query.SetOperator.UNION;
        return comparesRows ? column.with(state.coercions.groupable(column.operand())) : column;
    }

    private Subplan convert(CandidatePlan plan, BoundQuery side, List<NamedValue> columns) {
        return new Subplan(
                plan.operator(),
                ValuesBinder.convert(
                        state.coercions, NamedValue.operands(side.columns()), columns));
    }

    BoundFrom combine(Inputs inputs) {
        SlotList slots = NamedValue.slots(inputs.columns());
        Operator rows =
                switch (operation.operator()) {
                    case UNION -> new Append(inputs.left(), inputs.right(), slots);
                    case INTERSECT, EXCEPT ->
                            new HashSetOperation(
                                    operation.operator() == Query.SetOperator.INTERSECT,
                                    operation.all(),
                                    inputs.left(),
                                    inputs.right(),
                                    slots,
                                    state.slots.allocate());
                };
        if (!operation.all()) {
            rows =
                    new Distinct(
                            rows,
                            slots,
                            NamedValue.values(inputs.columns()),
                            state.slots.allocate());
        }
        return BoundFrom.unnamed(rows, inputs.rows(), inputs.columns(), state.dependencies(mark));
    }

    BoundFrom combineRecursively(Inputs inputs, int workingSlot) {
        var rows =
                new RecursiveUnion(
                        inputs.left(),
                        inputs.right(),
                        operation.all(),
                        NamedValue.slots(inputs.columns()),
                        workingSlot,
                        state.slots.allocate());
        return BoundFrom.unnamed(
                rows,
                Math.max(inputs.rows(), BoundFrom.GUESSED_ROWS),
                inputs.columns(),
                state.dependencies(mark));
    }
}
