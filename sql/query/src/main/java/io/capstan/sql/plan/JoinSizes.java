package io.capstan.sql.plan;

import io.capstan.sql.execution.HashMatch;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Estimates the rows of a set of members. The result does not depend on the order of their joins,
/// so that plans differ only in what they do.
final class JoinSizes {
    /// An anti-join keeps at least this share, because statistics cannot show that all rows match.
    private static final double LEAST_UNMATCHED = 0.1;

    /// The node of all columns that are compared with a constant.
    private static final int CONSTANT = -1;

    /// `a.x = b.y`, by the slots of the two columns.
    private record Equality(int left, int right, double selectivity) {}

    /// The equalities between two members, which have `fewerRows` in the smaller table.
    private record Link(BitSet ends, List<Equality> equalities, double fewerRows) {
        double largestSelectivity() {
            return equalities.stream().mapToDouble(Equality::selectivity).max().orElse(1);
        }
    }

    private record Other(BitSet ends, double selectivity) {}

    private final Planner planner;
    private final JoinGraph graph;
    private final List<Double> localRows;
    private final List<Double> factors = new ArrayList<>();
    private final List<Link> links = new ArrayList<>();
    private final List<Other> others = new ArrayList<>();
    private final BitSet constantSlots = new BitSet();

    /// `localRows`: those of each member that satisfy its own conditions.
    JoinSizes(Planner planner, JoinGraph graph, List<Double> localRows) {
        this.planner = planner;
        this.graph = graph;
        this.localRows = localRows;
        for (int i = 0; i < graph.nodes.size(); i++)
            addMember(graph.nodes.get(i), localRows.get(i));
        Map<BitSet, Link> byEnds = new LinkedHashMap<>();
        graph.edges.forEach(edge -> addEdge(edge, byEnds));
        links.addAll(byEnds.values());
        links.sort(
                Comparator.<Link>comparingInt(link -> link.equalities().size())
                        .thenComparingDouble(Link::largestSelectivity)
                        .reversed());
    }

    private void addMember(JoinGraph.Node node, double rows) {
        for (Conjunct condition : node.local()) {
            Comparison fixed = Comparison.of(condition.expression(), node.source().slots());
            SlotValue column =
                    fixed != null && fixed.isEquality() ? Columns.plain(fixed.subject()) : null;
            if (column != null) constantSlots.set(column.slot());
        }
        factors.add(
                switch (node.type()) {
                    case INNER -> rows;
                    case LEFT -> Math.max(1, matches(node, rows));
                    case SEMI ->
                            node.canStandAlone()
                                    ? planner.estimator().groups(node.uniqueKeys(), rows)
                                    : matchedShare(node, rows);
                    case ANTI -> Math.max(LEAST_UNMATCHED, 1 - matchedShare(node, rows));
                });
    }

    /// The rows of the member for one left row.
    private double matches(JoinGraph.Node node, double rows) {
        double matches = rows;
        for (Conjunct condition : node.joining()) matches *= selectivity(condition);
        return matches;
    }

    private double matchedShare(JoinGraph.Node node, double rows) {
        double share = Math.min(1, matches(node, rows));
        HashMatch keys =
                HashedRows.match(node.source().slots(), Conjunct.expressions(node.joining()));
        for (int i = 0; i < keys.buildKeys().size(); i++)
            share =
                    Math.min(
                            share,
                            distinct(keys.buildKeys().get(i)) / distinct(keys.probeKeys().get(i)));
        return share;
    }

    private void addEdge(JoinGraph.Edge edge, Map<BitSet, Link> byEnds) {
        double selectivity = selectivity(edge.condition());
        if (edge.ends().cardinality() == 2
                && edge.condition().expression() instanceof Call call
                && call.isInfix("=")
                && call.operands().stream().allMatch(side -> Columns.slot(side) >= 0)) {
            byEnds.computeIfAbsent(
                            edge.ends(), ends -> new Link(ends, new ArrayList<>(), fewerRows(ends)))
                    .equalities()
                    .add(
                            new Equality(
                                    Columns.slot(call.operands().getFirst()),
                                    Columns.slot(call.operands().getLast()),
                                    selectivity));
            return;
        }
        // What was derived from an OR has already reduced the members.
        for (var derived : graph.restrictions.entrySet()) {
            if (derived.getValue().equals(edge.condition()))
                selectivity /= Math.max(Double.MIN_NORMAL, selectivity(derived.getKey()));
        }
        // `b.id IS NULL` after a left join holds for the rows without a match.
        if (edge.condition().expression() instanceof LogicalExpression.Is)
            selectivity = Math.max(LEAST_UNMATCHED, selectivity);
        others.add(new Other(edge.ends(), Math.min(1, selectivity)));
    }

    private double fewerRows(BitSet members) {
        return members.stream()
                .mapToDouble(member ->
                        graph.nodes.get(member).source() instanceof Source.Stored table
                                ? planner.estimator().rows(table)
                                : localRows.get(member))
                .min()
                .orElse(1);
    }

    private double selectivity(Conjunct condition) {
        if (condition.expression() instanceof Call call
                && call.isInfix("=")
                && graph.membersOf(condition.slots()).cardinality() > 1)
            return 1
                    / Math.max(
                            distinct(call.operands().getFirst()),
                            distinct(call.operands().getLast()));
        return planner.selectivity(graph.slotsOf(graph.membersOf(condition.slots())))
                .of(condition.expression());
    }

    /// A value without statistics is taken to be a key of its member.
    private double distinct(Expression value) {
        int member = graph.membersOf(Expressions.slots(value)).nextSetBit(0);
        return planner.estimator().distinct(value, member < 0 ? 1 : localRows.get(member));
    }

    double rows(BitSet members) {
        double logarithm = 0;
        for (int i = members.nextSetBit(0); i >= 0; i = members.nextSetBit(i + 1))
            logarithm += StrictMath.log(factors.get(i));
        for (Other other : others) {
            if (SlotSets.isSubset(other.ends(), members))
                logarithm += StrictMath.log(other.selectivity());
        }
        Map<Integer, Integer> equalTo = new TreeMap<>();
        for (Link link : links) {
            if (SlotSets.isSubset(link.ends(), members))
                logarithm += StrictMath.log(selectivity(link, equalTo));
        }
        return Math.max(1, StrictMath.exp(logarithm));
    }

    /// An equality that follows from earlier ones selects nothing more. Several between two tables
    /// are usually one key of the smaller, and not independent.
    private double selectivity(Link link, Map<Integer, Integer> equalTo) {
        double product = 1;
        double smallest = 1;
        for (Equality equality : link.equalities()) {
            int left = representative(equality.left(), equalTo);
            int right = representative(equality.right(), equalTo);
            if (left == right) continue;
            equalTo.put(Math.max(left, right), Math.min(left, right));
            product *= equality.selectivity();
            smallest = Math.min(smallest, equality.selectivity());
        }
        return Math.min(smallest, Math.max(product, 1 / link.fewerRows()));
    }

    private int representative(int slot, Map<Integer, Integer> equalTo) {
        int found = constantSlots.get(slot) ? CONSTANT : slot;
        while (equalTo.containsKey(found)) found = equalTo.get(found);
        return found;
    }
}
