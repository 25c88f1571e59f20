package io.capstan.checker.transaction;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Dependencies between transactions that form a cycle, in order.
record DependencyCycle(List<Dependency> edges) {
    private static final int LONG_FORK_LENGTH = 4;

    /// The cycle of a closed path in a [LevelGraph]; it begins with its earliest transaction and
    /// has each only once.
    ///
    /// @param departures the edges by which the path leaves transactions
    static DependencyCycle of(List<Dependency> departures) {
        List<Dependency> edges = new ArrayList<>();
        for (int i = 0; i < departures.size(); i++) {
            Dependency edge = departures.get(i);
            edges.add(
                    edge.between(edge.from(), departures.get((i + 1) % departures.size()).from()));
        }
        List<Dependency> simple = joinTemporal(withoutRepetition(edges));
        Collections.rotate(
                simple,
                -simple.indexOf(
                        Collections.min(simple, Comparator.comparingInt(Dependency::from))));
        return new DependencyCycle(simple);
    }

    /// A path may pass the snapshot and the commit of a transaction separately. It then consists of
    /// two cycles, of which snapshot isolation forbids at least one.
    private static List<Dependency> withoutRepetition(List<Dependency> path) {
        List<Dependency> kept = new ArrayList<>();
        Map<Integer, Integer> positions = new LinkedHashMap<>();
        for (Dependency edge : path) {
            Integer earlier = positions.get(edge.from());
            if (earlier != null) {
                List<Dependency> loop = kept.subList(earlier, kept.size());
                if (!hasAdjacentAntiDependencies(loop)) return loop;
                loop.forEach(removed -> positions.remove(removed.from()));
                loop.clear();
            }
            positions.put(edge.from(), kept.size());
            kept.add(edge);
        }
        return kept;
    }

    private static List<Dependency> joinTemporal(List<Dependency> path) {
        List<Dependency> joined = new ArrayList<>();
        for (Dependency edge : path) {
            if (joined.isEmpty() || !edge.isTemporal() || !joined.getLast().isTemporal()) {
                joined.add(edge);
                continue;
            }
            Dependency before = joined.removeLast();
            joined.add(
                    (before.kind() == Dependency.Kind.REALTIME ? before : edge)
                            .between(before.from(), edge.to()));
        }
        return joined;
    }

    private static boolean hasAdjacentAntiDependencies(List<Dependency> cycle) {
        Dependency previous = cycle.getLast();
        for (Dependency edge : cycle) {
            if (previous.kind().isAntiDependency() && edge.kind().isAntiDependency()) return true;
            previous = edge;
        }
        return false;
    }

    AnomalyClass classification() {
        IsolationLevel.Order order =
                Collections.max(edges.stream().map(edge -> edge.kind().order()).toList());
        return new AnomalyClass(type(), order, count(Dependency.Kind.PREDICATE_RW) > 0);
    }

    private AnomalyType type() {
        long predicates = count(Dependency.Kind.PREDICATE_RW);
        long antiDependencies = count(Dependency.Kind.RW) + predicates;
        long reads = count(Dependency.Kind.WR);
        if (antiDependencies == 0) return reads == 0 ? AnomalyType.G0 : AnomalyType.G1C;
        if (antiDependencies == 1) return AnomalyType.G_SINGLE;
        if (hasAdjacentAntiDependencies(edges))
            return predicates == 0 ? AnomalyType.G2_ITEM : AnomalyType.G2;
        return edges.size() == LONG_FORK_LENGTH && reads == 2
                ? AnomalyType.LONG_FORK
                : AnomalyType.G_NONADJACENT;
    }

    private long count(Dependency.Kind kind) {
        return edges.stream().filter(edge -> edge.kind() == kind).count();
    }
}
