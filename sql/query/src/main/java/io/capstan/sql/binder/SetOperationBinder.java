package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Append;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Distinct;
import io.capstan.sql.execution.HashSetOperation;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.RecursiveUnion;
import io.capstan.sql.execution.Subplan;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.plan.CandidatePlan;
import io.capstan.sql.plan.Source;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Binds UNION, INTERSECT or EXCEPT. The result has the names of the left query and the common
/// types of both.
final class SetOperationBinder {
    /// An operation with more levels on its left is planned by itself, which needs less stack.
    private static final int MAX_DEPTH = 4;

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
        int depth = left.query().from() instanceof Source.SetOperation inner ? inner.depth() : 0;
        return depth < MAX_DEPTH ? withBranches(left, right, depth) : combine(match(left, right));
    }

    /// A chain of unions with the same types becomes one.
    private BoundFrom withBranches(BoundQuery left, BoundQuery right, int leftDepth) {
        List<NamedValue> columns = columns(left, right);
        BitSet dependencies = state.dependencies(mark);
        List<Source.Derived> branches = new ArrayList<>();
        int depth = leftDepth;
        if (left.query().from() instanceof Source.SetOperation inner
                && inner.operator() == Query.SetOperator.UNION
                && operation.operator() == Query.SetOperator.UNION
                && (inner.all() || !operation.all())
                && left.query().order().isEmpty()
                && left.query().limit() == null
                && Operand.types(NamedValue.operands(columns))
                        .equals(Operand.types(NamedValue.operands(left.columns())))) {
            branches.addAll(inner.branches());
            columns = left.columns();
        } else {
            branches.add(branch(left, columns, dependencies));
            depth++;
        }
        branches.add(branch(right, columns, dependencies));
        return new BoundFrom(
                new Source.SetOperation(
                        operation.operator(),
                        branches,
                        operation.all(),
                        NamedValue.values(columns),
                        depth,
                        NamedValue.slots(columns).toSet(),
                        dependencies),
                new VisibleNames(List.of(), columns));
    }

    private Source.Derived branch(BoundQuery side, List<NamedValue> columns, BitSet dependencies) {
        SlotList slots = NamedValue.slots(columns);
        List<Compute.Output> outputs = new ArrayList<>();
        for (Expression value :
                ValuesBinder.convert(state.coercions, NamedValue.operands(side.columns()), columns))
            outputs.add(new Compute.Output(value, slots.get(outputs.size())));
        return Source.Derived.over(
                new Source.Derived(
                        side.query(), NamedValue.slots(side.columns()).toSet(), dependencies),
                outputs,
                side.query().isVolatile());
    }

    BoundQuery bindSide(Query side, Scope scope) {
        new LockingClauses(state, side.locking()).refuseWith(true, "UNION/INTERSECT/EXCEPT");
        return new QueryBinder(state, scope).bindKeepingUnknowns(side);
    }

    private List<NamedValue> columns(BoundQuery left, BoundQuery right) {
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
        return columns;
    }

    Inputs match(BoundQuery left, BoundQuery right) {
        List<NamedValue> columns = columns(left, right);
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
        SqlType type =
                state.coercions.commonType(construct, List.of(left.operand(), right.operand()));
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
