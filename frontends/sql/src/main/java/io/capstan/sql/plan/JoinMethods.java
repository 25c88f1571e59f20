package io.capstan.sql.plan;

import io.capstan.sql.execution.Filter;
import io.capstan.sql.execution.FullJoin;
import io.capstan.sql.execution.HashLookup;
import io.capstan.sql.execution.HashMatch;
import io.capstan.sql.execution.KeyLookup;
import io.capstan.sql.execution.LookupJoin;
import io.capstan.sql.execution.NestedLoop;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Chooses how to read a source whose conditions depend on other rows: with batched lookups by a
/// unique key, again for each row (at best through an index), or once into a hash table.
final class JoinMethods {
    private final Planner planner;
    private final SlotAllocator slots;

    /// A way to read a source repeatedly: `setupCost` is paid once, the cost of `pass` each time.
    private record Access(CandidatePlan pass, double setupCost) {
        double cost(double passes) {
            return setupCost + passes * pass.cost();
        }
    }

    JoinMethods(Planner planner) {
        this.planner = planner;
        this.slots = planner.slots();
    }

    /// Plans the first member of a join. In a correlated subquery, even that is read repeatedly.
    CandidatePlan first(Source source, List<Conjunct> conditions, WantedOrder goal) {
        CandidatePlan direct = planner.planSource(source, conditions, goal);
        boolean correlated = conditions.stream().anyMatch(condition -> !isLocal(condition, source));
        if (!correlated || !source.dependencies().isEmpty() || !planner.comparesCandidates()) {
            return direct;
        }
        Access hashed = hashed(source, conditions, direct);
        if (Costs.UNKNOWN_COUNT * direct.cost() * goal.fractionOf(direct)
                <= hashed.cost(Costs.UNKNOWN_COUNT)) {
            return direct;
        }
        return new CandidatePlan(hashed.pass().operator(), direct.rows(), hashed.cost(1), false);
    }

    CandidatePlan join(
            CandidatePlan left,
            BitSet leftSlots,
            JoinList.Member member,
            List<Conjunct> conditions,
            WantedOrder goal) {
        Source source = member.source();
        boolean lateral = source.dependencies().intersects(leftSlots);
        boolean compare = source instanceof Source.Stored || planner.comparesCandidates();
        if (!lateral && !(compare && isRepeatable(source))) {
            return loop(left, member, hashed(source, conditions, null));
        }
        var direct = new Access(planner.planSource(source, conditions, WantedOrder.ALL_ROWS), 0);
        Optional<CandidatePlan> batched =
                lookupJoin(left, leftSlots, direct.pass().operator(), member.outer());
        if (lateral || batched.isPresent()) {
            return batched.orElseGet(() -> loop(left, member, direct));
        }
        Access hashed = hashed(source, conditions, direct.pass());
        double passes =
                Math.max(
                        left.rows() * goal.fractionOf(left), Math.min(left.rows(), Costs.FEW_ROWS));
        // Without a join condition, every pass would repeat exactly the same work.
        boolean repeatsWork =
                passes > 1 && conditions.stream().allMatch(condition -> isLocal(condition, source));
        return loop(
                left,
                member,
                repeatsWork || hashed.cost(passes) < direct.cost(passes) ? hashed : direct);
    }

    /// Whether reading the source again gives the same rows and has no effects.
    private static boolean isRepeatable(Source source) {
        return switch (source) {
            case Source.Stored _ -> true;
            case Source.Fixed _ -> false;
            case Source.Join join ->
                    isRepeatable(join.left())
                            && isRepeatable(join.right())
                            && join.conditions().stream().noneMatch(Conjunct::isVolatile);
            case Source.Derived(LogicalQuery query, _, _) ->
                    !query.isVolatile() && query.acceptsConditions() && isRepeatable(query.from());
        };
    }

    private Optional<CandidatePlan> lookupJoin(
            CandidatePlan left, BitSet leftSlots, Operator right, boolean outer) {
        Operator unfiltered = right instanceof Filter filter ? filter.input() : right;
        if (!(unfiltered instanceof KeyLookup lookup)
                || !lookup.hasOneKey()
                || lookup.lock() != null) {
            return Optional.empty();
        }
        List<Expression> residual =
                right instanceof Filter filter ? filter.conditions() : List.of();
        var join =
                new LookupJoin(
                        left.operator(),
                        slots.usedAmong(leftSlots),
                        lookup,
                        residual,
                        outer,
                        slots.allocate());
        double cost = left.cost() + Costs.ROUND_TRIP + left.rows() * Costs.FETCHED_ROW;
        return Optional.of(new CandidatePlan(join, left.rows(), cost, left.sorted()));
    }

    private CandidatePlan loop(CandidatePlan left, JoinList.Member member, Access right) {
        SlotList nullExtended = member.outer() ? slots.usedAmong(member.source().slots()) : null;
        var join = new NestedLoop(left.operator(), right.pass().operator(), nullExtended);
        return new CandidatePlan(
                join,
                left.rows() * right.pass().rows(),
                left.cost() + right.cost(left.rows()),
                left.sorted());
    }

    private Access hashed(
            Source source, List<Conjunct> conditions, @Nullable CandidatePlan direct) {
        List<Conjunct> joining = new ArrayList<>(conditions);
        CandidatePlan input =
                planner.planSource(
                        source,
                        Conjunct.take(joining, condition -> isLocal(condition, source)),
                        WantedOrder.ALL_ROWS);
        HashMatch match = match(source.slots(), Conjunct.expressions(joining));
        var lookup =
                new HashLookup(
                        input.operator(),
                        slots.usedAmong(source.slots()),
                        match,
                        slots.newCache(source.dependencies()),
                        direct != null && usesIndex(source, conditions, match, direct, input)
                                ? direct.operator()
                                : null);
        double rows = Costs.rowsAfter(input.rows(), joining);
        double compared = match.buildKeys().isEmpty() ? input.rows() : rows;
        return new Access(
                new CandidatePlan(lookup, rows, compared * Costs.COMPARED_ROW, false),
                input.cost() + input.rows() * Costs.HELD_ROW);
    }

    /// Whether `direct` reads less than the whole `input`. If the join has keys, an index that only
    /// serves another condition, such as `<`, does not count.
    private boolean usesIndex(
            Source source,
            List<Conjunct> conditions,
            HashMatch match,
            CandidatePlan direct,
            CandidatePlan input) {
        if (direct.cost() >= input.cost()) {
            return false;
        }
        if (!(source instanceof Source.Stored)
                || match.buildKeys().isEmpty()
                || match.residual().isEmpty()) {
            return true;
        }
        List<Conjunct> keys = new ArrayList<>(conditions);
        keys.removeIf(condition -> match.residual().contains(condition.expression()));
        return planner.planSource(source, keys, WantedOrder.ALL_ROWS).cost() < input.cost();
    }

    CandidatePlan fullJoin(Source.Join join) {
        CandidatePlan left = planner.planSource(join.left(), List.of(), WantedOrder.ALL_ROWS);
        CandidatePlan right = planner.planSource(join.right(), List.of(), WantedOrder.ALL_ROWS);
        HashMatch match = match(join.right().slots(), Conjunct.expressions(join.conditions()));
        var operator =
                new FullJoin(
                        left.operator(),
                        slots.usedAmong(join.left().slots()),
                        right.operator(),
                        slots.usedAmong(join.right().slots()),
                        match,
                        slots.allocate());
        return new CandidatePlan(
                operator,
                left.rows() + right.rows(),
                left.cost() + right.cost() + right.rows() * Costs.HELD_ROW,
                false);
    }

    private static boolean isLocal(Conjunct condition, Source source) {
        return !condition.isVolatile() && SlotSets.isSubset(condition.slots(), source.slots());
    }

    private static HashMatch match(BitSet buildSlots, List<Expression> conditions) {
        var match = new HashMatch(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (Expression condition : conditions) {
            boolean isKey =
                    condition instanceof Call call
                            && call.isInfix("=")
                            && !Expressions.isVolatile(call)
                            && (addKey(match, call.operands(), buildSlots)
                                    || addKey(match, call.operands().reversed(), buildSlots));
            if (!isKey) {
                match.residual().add(condition);
            }
        }
        return match;
    }

    static boolean addKey(HashMatch match, List<Expression> sides, BitSet buildSlots) {
        BitSet first = Expressions.slots(sides.getFirst());
        if (first.isEmpty()
                || !SlotSets.isSubset(first, buildSlots)
                || Expressions.slots(sides.getLast()).intersects(buildSlots)) {
            return false;
        }
        match.buildKeys().add(sides.getFirst());
        match.probeKeys().add(sides.getLast());
        return true;
    }
}
