package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.GroupingSets;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.ProjectSet;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.plan.Conjunct;
import io.capstan.sql.plan.LogicalQuery;
import io.capstan.sql.plan.Source;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Completes a grouped query, and checks that everything after the grouping has one value per
/// group: it is a group key, an aggregate, or a column of a table whose primary key is grouped.
final class GroupingBinder {
    private final SelectCalls calls;
    private final TargetList targets;
    private final List<Integer> keyIndexes;
    private final List<Expression> keys;
    private final BitSet ungroupedSlots;

    private final @Nullable GroupingSetBinder sets;

    GroupingBinder(
            SelectCalls calls,
            Source from,
            TargetList targets,
            List<Integer> keyIndexes,
            @Nullable GroupingSetBinder sets) {
        this.sets = sets;
        this.calls = calls;
        this.targets = targets;
        this.keyIndexes = keyIndexes;
        this.keys = targets.values(keyIndexes);
        this.ungroupedSlots = (BitSet) from.slots().clone();
        allowDependentColumns(from);
    }

    private void allowDependentColumns(Source source) {
        if (source instanceof Source.Join join) {
            allowDependentColumns(join.left());
            allowDependentColumns(join.right());
        } else if (source instanceof Source.Stored table
                && !table.primaryKey().isEmpty()
                && table.table().identifyingColumns().stream()
                        .map(table.columns()::get)
                        .allMatch(this::isKeyOfEverySet)) {
            ungroupedSlots.andNot(table.slots());
        }
    }

    private boolean isKeyOfEverySet(Expression column) {
        if (sets == null) return Expressions.contains(keys, column);
        return sets.sets().stream()
                .allMatch(set -> set.stream().anyMatch(i -> Expressions.same(keys.get(i), column)));
    }

    /// `slots` has the place of each key. A call of GROUPING makes a plain GROUP BY one set.
    private List<GroupingSets.Set> groupingSets(List<Expression> slots) {
        if (sets == null && calls.groupingCalls().isEmpty()) return List.of();
        var all = new BitSet();
        all.set(0, keys.size());
        List<GroupingSets.Set> result = new ArrayList<>();
        for (BitSet set : sets == null ? List.of(all) : sets.sets()) {
            List<Compute.Output> constants = new ArrayList<>();
            for (int i = set.nextClearBit(0); i < slots.size(); i = set.nextClearBit(i + 1))
                constants.add(new Compute.Output(Constant.NULL, ((SlotValue) slots.get(i)).slot()));
            BitSet grouped = sets == null ? set : sets.forGroupingCalls(set);
            calls.groupingCalls().forEach(call -> constants.add(call.resultFor(grouped, keys)));
            result.add(new GroupingSets.Set(set.stream().mapToObj(slots::get).toList(), constants));
        }
        return result;
    }

    LogicalQuery.Grouping bind(Expression having) {
        List<Compute.Output> computedKeys =
                new ArrayList<>(sets == null ? List.of() : sets.computedKeys());
        List<List<ProjectSet.SetCall>> keySetCalls =
                calls.takeSetCalls(
                        Stream.concat(
                                        keys.stream(),
                                        computedKeys.stream().map(Compute.Output::value))
                                .toList());
        refuseLaterCalls(keys);
        keySetCalls.forEach(level -> level.forEach(call -> refuseLaterCalls(call.arguments())));
        check(NamedValue.values(targets.entries()));
        calls.setCalls().forEach(call -> check(call.arguments()));
        for (LogicalQuery.Windowing window : calls.windows()) {
            window.calls().forEach(framed -> check(framed.call().inputs()));
            check(Ordering.values(window.order()));
            check(window.partition());
        }
        check(List.of(having));

        keyIndexes.forEach(index -> targets.moveToSlot(index, true).ifPresent(computedKeys::add));
        return new LogicalQuery.Grouping(
                keySetCalls,
                computedKeys,
                targets.values(keyIndexes),
                calls.aggregates(),
                Conjunct.split(having),
                groupingSets(targets.values(keyIndexes)));
    }

    /// `GROUP BY 1` can name an output that contains an aggregate or a window function.
    private void refuseLaterCalls(List<Expression> expressions) {
        for (FunctionKind kind : List.of(FunctionKind.AGGREGATE, FunctionKind.WINDOW)) {
            Optional<SlotValue> call = calls.find(kind, expressions);
            if (call.isPresent()) {
                throw Clause.GROUP_BY.refusal(kind).at(call.get().position());
            }
        }
    }

    private void check(List<Expression> expressions) {
        expressions.forEach(expression -> check(expression, false));
    }

    private void check(Expression expression, boolean inSubquery) {
        if (Expressions.contains(keys, expression)) {
            return;
        }
        if (expression instanceof SlotValue column && ungroupedSlots.get(column.slot())) {
            String name = "column \"" + column.table() + "." + column.name() + "\"";
            String message =
                    inSubquery
                            ? "subquery uses ungrouped " + name + " from outer query"
                            : name
                                    + " must appear in the GROUP BY clause or be used in an"
                                    + " aggregate function";
            throw new SqlException(SqlState.GROUPING_ERROR, message).at(column.position());
        }
        for (Expression operand : expression.operands()) {
            check(operand, expression instanceof Subquery);
        }
    }
}
