package io.capstan.checker.transaction;

import io.capstan.checker.graph.DirectedGraph;
import io.capstan.checker.graph.StrongComponents;
import io.capstan.checker.linearizability.Cancellation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;

/// Finds short cycles of each kind among the certain dependencies.
///
/// If a level forbids some cycle, one that it forbids is found: strongly connected components show
/// in linear time which edges are on such cycles. Only the search for shorter ones and for further
/// kinds is limited.
final class CycleSearch {
    /// Edges visited for one kind of cycle; then the shortest found so far is reported.
    private static final long MAX_STEPS = 2_000_000;

    private static final int SHORTEST = 2;

    private final DependencyGraph dependencies;
    private final LevelGraph level;
    private final DirectedGraph graph;
    private final StrongComponents components;
    private final int[] distance;
    private final int[] reachedBy;
    private final int[] reachedIn;
    private int search;
    private long steps;

    private CycleSearch(DependencyGraph dependencies, LevelGraph level) {
        this.dependencies = dependencies;
        this.level = level;
        this.graph = level.graph();
        this.components = new StrongComponents(graph);
        this.distance = new int[graph.nodes()];
        this.reachedBy = new int[graph.nodes()];
        this.reachedIn = new int[graph.nodes()];
    }

    /// Adds the cycles to the findings; false if the search was cancelled.
    static boolean run(
            DependencyGraph dependencies, FoundAnomalies findings, Cancellation cancellation) {
        List<Dependency> cyclic = edgesOnCycles(dependencies);
        if (cyclic.isEmpty()) return true;
        for (IsolationLevel.Isolation isolation : IsolationLevel.Isolation.values()) {
            List<AnomalyType> types = typesFirstForbiddenAt(isolation);
            if (cyclic.stream().noneMatch(edge -> isEssential(edge.kind(), types.getFirst())))
                continue;
            for (IsolationLevel.Order order : IsolationLevel.Order.values()) {
                if (cancellation.isRequested()) return false;
                CycleSearch search =
                        new CycleSearch(
                                dependencies,
                                new LevelGraph(
                                        dependencies,
                                        cyclic,
                                        new IsolationLevel(isolation, order)));
                boolean found = false;
                for (AnomalyType type : types) found |= search.find(type, findings);
                if (found) break;
            }
        }
        return true;
    }

    private static List<Dependency> edgesOnCycles(DependencyGraph dependencies) {
        List<Dependency> all = dependencies.edges();
        StrongComponents components =
                new StrongComponents(
                        new LevelGraph(dependencies, all, IsolationLevel.STRICT_SERIALIZABLE)
                                .graph());
        return IntStream.range(0, all.size())
                .filter(components::isOnCycle)
                .mapToObj(all::get)
                .toList();
    }

    private static List<AnomalyType> typesFirstForbiddenAt(IsolationLevel.Isolation isolation) {
        return switch (isolation) {
            case READ_UNCOMMITTED -> List.of(AnomalyType.G0);
            case READ_COMMITTED -> List.of(AnomalyType.G1C);
            case REPEATABLE_READ -> List.of(AnomalyType.G2_ITEM);
            case SNAPSHOT_ISOLATION -> List.of(AnomalyType.G_SINGLE, AnomalyType.G_NONADJACENT);
            case SERIALIZABLE -> List.of(AnomalyType.G2);
        };
    }

    /// Every cycle of a type has an essential edge, so the search starts from those.
    private static boolean isEssential(Dependency.Kind kind, AnomalyType type) {
        if (type == AnomalyType.G0) return kind == Dependency.Kind.WW;
        if (type == AnomalyType.G1C) return kind == Dependency.Kind.WR;
        return type == AnomalyType.G2
                ? kind == Dependency.Kind.PREDICATE_RW
                : kind.isAntiDependency();
    }

    /// Whether a cycle was found, which may be of a more severe type.
    private boolean find(AnomalyType type, FoundAnomalies findings) {
        boolean found = false;
        steps = 0;
        for (int edge = 0; edge < graph.edges() && steps < MAX_STEPS; edge++) {
            Dependency first = level.dependency(edge);
            if (first == null || !isEssential(first.kind(), type) || !components.isOnCycle(edge))
                continue;
            if (!searchPath(graph.head(edge), graph.tail(edge), type != AnomalyType.G_SINGLE))
                continue;
            DependencyCycle cycle = cycleThrough(edge, first);
            AnomalyClass classification = cycle.classification();
            findings.addCycle(classification, cycle);
            found = true;
            if (classification.type() == type && cycle.edges().size() == SHORTEST) break;
        }
        return found;
    }

    /// Breadth-first search for the path with the fewest dependencies; other edges cost nothing.
    private boolean searchPath(int source, int target, boolean withAntiDependencies) {
        Deque<Integer> queue = new ArrayDeque<>(List.of(source));
        reachedIn[source] = ++search;
        distance[source] = 0;
        while (!queue.isEmpty()) {
            int node = queue.removeFirst();
            if (node == target) return true;
            for (int edge : graph.outgoing(node)) {
                steps++;
                Dependency dependency = level.dependency(edge);
                boolean allowed =
                        withAntiDependencies
                                || dependency == null
                                || !dependency.kind().isAntiDependency();
                if (allowed && components.isOnCycle(edge))
                    follow(edge, dependency == null ? 0 : 1, queue);
            }
        }
        return false;
    }

    private void follow(int edge, int cost, Deque<Integer> queue) {
        int head = graph.head(edge);
        int length = distance[graph.tail(edge)] + cost;
        if (reachedIn[head] == search && distance[head] <= length) return;
        reachedIn[head] = search;
        reachedBy[head] = edge;
        distance[head] = length;
        if (cost == 0) queue.addFirst(head);
        else queue.addLast(head);
    }

    private DependencyCycle cycleThrough(int edge, Dependency first) {
        List<Dependency> backwards = new ArrayList<>();
        for (int node = graph.tail(edge);
                node != graph.head(edge);
                node = graph.tail(reachedBy[node])) {
            Dependency dependency = level.dependency(reachedBy[node]);
            if (dependency != null) backwards.add(dependency);
        }
        backwards.add(first);
        return new DependencyCycle(
                DependencyCycle.of(backwards.reversed()).edges().stream()
                        .map(this::strongest)
                        .toList());
    }

    /// Of the dependencies between two transactions the one that the most levels respect, so that a
    /// cycle is reported under its most severe name only.
    private Dependency strongest(Dependency edge) {
        Dependency best = edge;
        if (edge.isTemporal()
                && dependencies
                        .span(edge.from())
                        .process()
                        .equals(dependencies.span(edge.to()).process())) {
            best = Dependency.process(edge.from(), edge.to());
        }
        for (int number : graph.outgoing(level.commit(edge.from()))) {
            steps++;
            Dependency other = level.dependency(number);
            if (other == null || other.to() != edge.to()) continue;
            if (other.kind() == Dependency.Kind.WW) return other;
            if (other.kind() == Dependency.Kind.WR && best.kind().isAntiDependency()) best = other;
        }
        return best;
    }
}
