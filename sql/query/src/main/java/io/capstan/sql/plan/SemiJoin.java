package io.capstan.sql.plan;

import io.capstan.sql.execution.JoinType;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// The join that an EXISTS or IN in WHERE stands for.
///
/// `EXISTS (SELECT FROM b WHERE b.x = a.x AND b.y > 0)` becomes a semi-join with `b` on both
/// conditions, and `a.x IN (SELECT x FROM b)` one on `a.x = b.x`. With NOT they are anti-joins.
record SemiJoin(Source source, JoinType type, List<Conjunct> on) {
    /// A subquery that is true if it has a row for which `test` holds.
    ///
    /// @param outputs the slots of the query's columns
    /// @param negated whether `expression` is true if there is no such row
    record Candidate(
            Expression expression,
            LogicalQuery query,
            BitSet outputs,
            boolean correlated,
            Expression test,
            boolean negated) {}

    /// Empty if the subquery must stay one. `negated` says that a NOT stands before it.
    static Optional<SemiJoin> of(Candidate subquery, boolean negated, LogicalQuery outer) {
        LogicalQuery query = subquery.query();
        if (query.isVolatile()) return Optional.empty();
        JoinType type = negated == subquery.negated() ? JoinType.SEMI : JoinType.ANTI;
        List<Conjunct> tests = Conjunct.split(subquery.test());
        if (type == JoinType.ANTI
                && !tests.stream().allMatch(test -> isNeverNull(test, query, outer)))
            return Optional.empty();
        BitSet slots = SlotSets.union(query.from().slots(), subquery.outputs());
        if (!query.canBeJoined()) {
            return subquery.correlated()
                    ? Optional.empty()
                    : Optional.of(
                            new SemiJoin(
                                    new Source.Derived(query, subquery.outputs(), new BitSet()),
                                    type,
                                    tests));
        }
        List<Conjunct> inside = new ArrayList<>(query.where());
        List<Conjunct> on = Conjunct.take(inside, condition -> !condition.isLocalTo(query.from()));
        on.addAll(tests);
        if (query.from() instanceof Source.Stored
                && query.outputs().isEmpty()
                && inside.stream().allMatch(condition -> condition.subqueries().isEmpty())) {
            on.addAll(inside);
            return Optional.of(new SemiJoin(query.from(), type, on));
        }
        return Optional.of(
                new SemiJoin(
                        new Source.Derived(query.withWhere(inside), slots, new BitSet()),
                        type,
                        on));
    }

    /// NOT IN is unknown where a null is compared, but an anti-join would keep the row.
    private static boolean isNeverNull(Conjunct test, LogicalQuery inner, LogicalQuery outer) {
        return test.expression() instanceof Call call
                && call.isInfix("=")
                && call.operands().stream()
                        .map(Columns::plain)
                        .allMatch(column ->
                                column != null
                                        && (isNeverNullInResult(column.slot(), inner)
                                                || isNeverNull(column.slot(), outer)));
    }

    /// A grouping set has nulls for the keys that it leaves out.
    private static boolean isNeverNullInResult(int slot, LogicalQuery query) {
        return (query.grouping() == null || query.grouping().sets().isEmpty())
                && isNeverNull(slot, query);
    }

    private static boolean isNeverNull(int slot, LogicalQuery query) {
        if (!query.from().slots().get(slot)) return false;
        var column = new BitSet();
        column.set(slot);
        return query.where().stream().anyMatch(condition -> condition.rejectsNulls(column))
                || isNeverNull(slot, query.from());
    }

    private static boolean isNeverNull(int slot, Source source) {
        return switch (source) {
            case Source.Stored table ->
                    table.slots().get(slot)
                            && table.table().isNeverNull(slot - table.columns().getFirst().slot());
            case Source.Derived derived -> isNeverNullInResult(slot, derived.query());
            case Source.Fixed _, Source.SetOperation _ -> false;
            case Source.Join join ->
                    (join.kind() != Source.JoinKind.FULL && isNeverNull(slot, join.left()))
                            || (join.kind() == Source.JoinKind.INNER
                                    && isNeverNull(slot, join.right()));
        };
    }
}
