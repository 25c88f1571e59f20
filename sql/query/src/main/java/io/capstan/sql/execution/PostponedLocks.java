package io.capstan.sql.execution;

import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.type.LargeValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Puts [LockAsFetched] into the plan of one run of a query.
///
/// Invariant: no subquery runs after the statement, whose snapshot is gone by then. One without
/// outer columns runs now. A condition on columns that a lock cannot change is not checked again.
/// Any other subquery keeps the locks from being postponed.
public record PostponedLocks(Execution execution, LockAsFetched.Candidates candidates) {
    /// Under a LIMIT, so many further rows are found to replace those that are skipped. If there
    /// are more, the rows of the LIMIT are locked at once.
    private static final int MAX_SPARE_ROWS = 10_000;

    /// Finds the rows, but locks none. Empty if the query must lock them at once.
    public Optional<Operator> in(Subplan plan) {
        return plan.outputs().stream().allMatch(this::settle)
                ? in(plan.root(), Long.MAX_VALUE)
                : Optional.empty();
    }

    private Optional<Operator> in(Operator operator, long limit) {
        return switch (operator) {
            case Compute(Operator input, List<Compute.Output> outputs)
                    when outputs.stream().map(Compute.Output::value).allMatch(this::settle) ->
                    in(input, limit).map(rows -> new Compute(rows, outputs));
            case Limit(Operator input, Limit.Bounds bounds) ->
                    below(bounds, input, limit).map(rows -> new Limit(rows, bounds));
            case OneTimeFilter(Operator input, List<Expression> conditions) ->
                    in(input, limit).map(rows -> new OneTimeFilter(rows, conditions));
            case LockRows rows -> withoutSubqueries(rows).flatMap(plain -> find(plain, limit));
            default -> Optional.empty();
        };
    }

    private Optional<Operator> below(Limit.Bounds bounds, Operator input, long limit) {
        if (Expressions.isVolatile(bounds.count()) || Expressions.isVolatile(bounds.offset()))
            return Optional.empty();
        if (!(bounds.count().evaluate(execution) instanceof Long count)) return in(input, limit);
        if (count <= candidates.demand() || limit != Long.MAX_VALUE || !candidates.mayReadAhead())
            return Optional.empty();
        long offset = bounds.offset().evaluate(execution) instanceof Long value ? value : 0;
        return in(input, Math.min(count, Integer.MAX_VALUE) + Math.min(offset, Integer.MAX_VALUE));
    }

    private Optional<LockRows> withoutSubqueries(LockRows rows) {
        List<LockRows.OuterJoin> joins = rows.recheck().outerJoins();
        if (!joins.stream().flatMap(join -> join.conditions().stream()).allMatch(this::settle))
            return Optional.empty();
        BitSet changeable = changeableSlots(rows);
        List<Expression> rechecked = new ArrayList<>();
        for (Expression condition : rows.recheck().conditions()) {
            if (!Expressions.isVolatile(condition)
                    && !Expressions.slots(condition).intersects(changeable)) continue;
            if (!settle(condition)) return Optional.empty();
            rechecked.add(condition);
        }
        return Optional.of(
                new LockRows(
                        rows.input(),
                        rows.slots(),
                        rows.locks(),
                        new LockRows.Recheck(joins, rechecked),
                        rows.memorySlot()));
    }

    private static BitSet changeableSlots(LockRows rows) {
        var slots = new BitSet();
        rows.recheck().outerJoins().forEach(join -> slots.or(join.nullExtended().toSet()));
        for (KeyLookup lock : rows.locks()) {
            slots.or(lock.table().slots().toSet());
            lock.index()
                    .parts()
                    .forEach(part -> slots.clear(lock.table().slots().get(part.column())));
        }
        return slots;
    }

    /// Runs its subqueries that have no outer columns. Returns whether it has no others.
    private boolean settle(Expression expression) {
        if (!Expressions.anyMatch(expression, Subquery.class::isInstance)) return true;
        if (expression instanceof Subquery) return false;
        if (!(expression instanceof CachedExpression))
            return expression.operands().stream().allMatch(this::settle);
        if (Expressions.isVolatile(expression)) return false;
        var _ = expression.evaluate(execution);
        return true;
    }

    private Optional<Operator> find(LockRows rows, long limit) {
        // Such a condition may have effects, as one that takes advisory locks.
        if (limit != Long.MAX_VALUE
                && rows.recheck().conditions().stream().anyMatch(Expressions::isVolatile))
            return Optional.empty();
        rows.locks().forEach(lock -> lock.table().reader(execution).prepareToLock());
        MemoryBudget memory = execution.renewMemory(rows.memorySlot());
        List<@Nullable Object[]> found = new ArrayList<>();
        for (Cursor input = rows.input().open(execution, Operator.ALL_ROWS); input.next(); ) {
            if (found.size() - MAX_SPARE_ROWS >= limit) return Optional.empty();
            found.add(save(rows));
            memory.reserve(found.getLast());
            candidates.found();
        }
        candidates.allFound(memory.reservedBytes());
        return Optional.of(new LockAsFetched(rows, found, limit, candidates));
    }

    /// Only the chunks of a locked row are sure to outlast the snapshot.
    private @Nullable Object[] save(LockRows rows) {
        @Nullable Object[] row = rows.slots().save(execution);
        for (int i = 0; i < row.length; i++) {
            int slot = rows.slots().get(i);
            if (row[i] instanceof LargeValue
                    && rows.locks().stream()
                            .noneMatch(lock -> lock.table().slots().toSet().get(slot)))
                row[i] = LargeValue.load(row[i]);
        }
        return row;
    }
}
