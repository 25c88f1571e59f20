package io.capstan.sql.plan;

import io.capstan.sql.execution.BatchedScan;
import io.capstan.sql.execution.Filter;
import io.capstan.sql.execution.JoinType;
import io.capstan.sql.execution.KeyLookup;
import io.capstan.sql.execution.LookupJoin;
import io.capstan.sql.execution.NestedLoop;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.expression.Expression;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Offers the ways to join two sets: batched lookups by a unique key, a read for each left row (at
/// best through an index, and batched too), a hash table of the right side, or a merge.
final class JoinMethods {
    private final Planner planner;
    private final SlotAllocator slots;
    private final JoinGraph graph;
    private final MergeJoins merges;
    private final double hashPenalty;
    private final double loopPenalty;

    /// A member is planned once for each list of conditions with which it is read repeatedly.
    private record Pass(BitSet member, List<Conjunct> conditions, Goal.Passes passes) {}

    private final Map<Pass, CandidatePlan> passes = new LinkedHashMap<>();

    JoinMethods(Planner planner, JoinGraph graph) {
        this.planner = planner;
        this.slots = planner.slots();
        this.graph = graph;
        merges = new MergeJoins(planner);
        hashPenalty = planner.penalty("enable_hashjoin");
        loopPenalty = planner.penalty("enable_nestloop");
    }

    /// An inner join of two sets that both have plans of their own.
    void joinSets(JoinedSet left, JoinedSet right, JoinedSet result) {
        List<Conjunct> conditions = graph.between(left.members, right.members);
        offerHashAndMerge(
                JoinStep.of(left, right, result, JoinType.INNER, conditions, List.of()),
                () -> null);
    }

    /// A join with one more member, by that member's type of join.
    void joinMember(JoinedSet left, JoinedSet right, JoinedSet result) {
        JoinGraph.Node node = graph.nodes.get(right.members.nextSetBit(0));
        List<Conjunct> ready = graph.between(left.members, right.members);
        JoinStep step =
                node.type() == JoinType.INNER
                        ? JoinStep.of(left, right, result, JoinType.INNER, ready, List.of())
                        : JoinStep.of(
                                left,
                                right,
                                result,
                                node.type(),
                                node.joining(),
                                node.type() == JoinType.LEFT ? ready : List.of());
        if (node.isLateral()) {
            offerLoops(step, node);
            return;
        }
        boolean comparable = node.source() instanceof Source.Stored || planner.comparesCandidates();
        boolean repeatable = comparable && isRepeatable(node.source());
        if (repeatable) offerLoops(step, node);
        offerHashAndMerge(step, () -> repeatable ? indexed(step, node) : null);
    }

    /// Whether reading the source again gives the same rows and has no effects.
    private static boolean isRepeatable(Source source) {
        return switch (source) {
            case Source.Stored _ -> true;
            case Source.Fixed fixed -> VirtualTablePlanner.serves(fixed);
            case Source.SetOperation operation ->
                    operation.branches().stream().noneMatch(branch -> branch.query().isVolatile())
                            && operation.branches().stream().anyMatch(JoinMethods::isRepeatable);
            case Source.Join join ->
                    isRepeatable(join.left())
                            && isRepeatable(join.right())
                            && join.conditions().stream().noneMatch(Conjunct::isVolatile);
            case Source.Derived(LogicalQuery query, _, _, _) ->
                    !query.isVolatile()
                            && query.acceptsConditionsOnKeys()
                            && isRepeatable(withoutLateral(query.from()));
        };
    }

    /// A lateral item runs for each row anyway.
    private static Source withoutLateral(Source from) {
        return from instanceof Source.Join join
                        && join.right().dependencies().intersects(join.left().slots())
                ? withoutLateral(join.left())
                : from;
    }

    /// The plan that finds the member's rows for one left row.
    private CandidatePlan pass(JoinStep step, JoinGraph.Node node, Goal.Passes kind) {
        if (node.isLateral() && !planner.comparesCandidates()) {
            CandidatePlan all = step.right().cheapest().build();
            return all.filter(step.conditions(), all.estimate());
        }
        return passes.computeIfAbsent(
                new Pass(step.right().members, step.conditions(), kind),
                _ ->
                        planner.planSource(
                                node.source(),
                                Stream.concat(node.local().stream(), step.conditions().stream())
                                        .toList(),
                                passGoal(step, kind)));
    }

    private static Goal passGoal(JoinStep step, Goal.Passes kind) {
        return Goal.firstRows(step.type().needsAllMatches() ? Double.POSITIVE_INFINITY : 1, kind);
    }

    private void offerLoops(JoinStep step, JoinGraph.Node node) {
        for (JoinPath outer : step.left().paths) {
            boolean once = outer.estimate().atMostOne();
            Goal.Passes kind =
                    node.isLateral()
                            ? Goal.Passes.UNKNOWN
                            : once ? Goal.Passes.ONE : Goal.Passes.JOINED;
            CandidatePlan pass = pass(step, node, kind);
            KeyLookup lookup = lookupIn(pass.operator());
            if (lookup != null) offerLookups(step, outer, pass, lookup);
            else
                offerLoop(step, outer, pass, passGoal(step, kind).passCost(pass), node.isLateral());
        }
    }

    private void offerLoop(
            JoinStep step, JoinPath outer, CandidatePlan pass, double passCost, boolean lateral) {
        boolean once = outer.estimate().atMostOne();
        List<BatchedScan> scans = once ? List.of() : pass.scansKeyedBy(step.left().slots);
        // Without an index, each row beyond the estimate would cost a whole scan.
        if (!once
                && !lateral
                && scans.isEmpty()
                && passCost > step.right().cheapest().estimate().total() / 2) return;
        double rows =
                once || !scans.isEmpty()
                        ? step.left().rows
                        : Math.max(step.left().rows, Costs.UNKNOWN_COUNT);
        double setup = pass.estimate().setup();
        double before = loopPenalty + setup + scans.size() * Costs.ROUND_TRIP + passCost;
        Estimate estimate =
                step.estimate(
                        outer.estimate(),
                        before,
                        setup,
                        (rows - 1) * passCost,
                        pass.estimate().atMostOne());
        step.offer(
                outer,
                estimate,
                left ->
                        loop(
                                step,
                                planner.subqueries().prefetch(left, step.left().slots, scans),
                                pass,
                                estimate));
    }

    private CandidatePlan loop(
            JoinStep step, CandidatePlan left, CandidatePlan right, Estimate estimate) {
        var join =
                new NestedLoop(
                        left.operator(),
                        right.operator(),
                        step.type(),
                        slots.usedAmong(step.right().slots));
        return CandidatePlan.of(join, estimate, left, right);
    }

    /// The lookup, if the operator only reads one row by its key and tests it.
    private static @Nullable KeyLookup lookupIn(Operator operator) {
        return switch (operator) {
            case BatchedScan batched -> lookupIn(batched.single());
            case Filter(KeyLookup lookup, _) -> lookupIn(lookup);
            case KeyLookup lookup when lookup.hasOneKey() && lookup.lock() == null -> lookup;
            default -> null;
        };
    }

    private void offerLookups(JoinStep step, JoinPath outer, CandidatePlan pass, KeyLookup lookup) {
        Operator single =
                pass.operator() instanceof BatchedScan batched ? batched.single() : pass.operator();
        List<Expression> residual =
                single instanceof Filter filter ? filter.conditions() : List.of();
        int trips = lookup.index().primary() ? 1 : 2;
        Estimate estimate =
                step.estimate(
                        outer.estimate(),
                        loopPenalty + trips * Costs.ROUND_TRIP,
                        0,
                        trips * step.left().rows * Costs.SEEK,
                        true);
        step.offer(
                outer,
                estimate,
                left ->
                        CandidatePlan.of(
                                new LookupJoin(
                                        left.operator(),
                                        slots.usedAmong(step.left().slots),
                                        lookup,
                                        residual,
                                        step.type(),
                                        slots.allocate()),
                                estimate,
                                left));
    }

    /// The plan that takes over if a hash table turns out too large: one whose index serves a key.
    private @Nullable CandidatePlan indexed(JoinStep step, JoinGraph.Node node) {
        if (node.source() instanceof Source.Stored table && planner.estimator().isAnalyzed(table)) {
            Estimate whole =
                    step.right().cheapest().estimate().withRows(planner.estimator().rows(table));
            if (Costs.fits(whole, planner.memoryBytes())) return null;
        }
        CandidatePlan repeated = pass(step, node, Goal.Passes.JOINED);
        boolean usesKey =
                step.match().buildKeys().isEmpty()
                        ? repeated.estimate().total()
                                < step.right().cheapest().estimate().total() / 2
                        : lookupIn(repeated.operator()) != null
                                || !repeated.scansKeyedBy(step.left().slots).isEmpty();
        return usesKey ? pass(step, node, Goal.Passes.ONE) : null;
    }

    private void offerHashAndMerge(JoinStep step, Supplier<@Nullable CandidatePlan> indexed) {
        JoinPath build = step.right().cheapest();
        var table = new HashedRows(planner, build.estimate(), step.match());
        double before =
                (step.match().buildKeys().isEmpty() ? loopPenalty : hashPenalty)
                        + table.buildCost();
        double setup =
                step.right().dependencies.isEmpty() ? table.buildCost() : build.estimate().setup();
        double probing = step.left().rows * table.probeCost();
        for (JoinPath outer : step.left().paths) {
            Estimate estimate =
                    step.estimate(
                            outer.estimate(), before, setup, probing, build.estimate().atMostOne());
            step.offer(
                    outer,
                    estimate,
                    left ->
                            loop(
                                    step,
                                    left,
                                    table.plan(
                                            build.build(),
                                            step.right().slots,
                                            step.right().dependencies,
                                            table.shouldSpill() ? null : indexed.get()),
                                    estimate));
        }
        merges.offer(step, !table.fits() || hashPenalty > 0);
    }
}
