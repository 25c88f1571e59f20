package io.capstan.checker.transaction;

import io.capstan.checker.graph.IncrementalOrder;
import io.capstan.checker.transaction.DependencyGraph.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One order of all transactions that respects the dependencies so far, and the places where it
/// does not yet explain the history.
///
/// It explains the history if each version is committed, and read by all its readers, before the
/// next version of its key. A version is checked again whenever one of these moves.
final class CandidateSchedule implements IncrementalOrder.Listener {
    /// The claim that one version of a key is older than another.
    record Precedence(Version older, Version newer) {
        Precedence reversed() {
            return new Precedence(/* older= */ newer, /* newer= */ older);
        }

        /// The dependencies that follow from the claim.
        List<Dependency> dependencies() {
            int writer = newer.write().transaction();
            List<Dependency> edges = new ArrayList<>();
            edges.add(
                    new Dependency(
                            older.write().transaction(),
                            writer,
                            Dependency.Kind.WW,
                            older.key().key,
                            (_, _) -> describe()));
            for (KeyAccesses.Read read : older.reads()) {
                if (read.transaction() != writer)
                    edges.add(older.key().antiDependency(read, writer));
            }
            return edges;
        }

        String describe() {
            return older.write().describe() + " before " + newer.write().name();
        }
    }

    /// A version among those of its key, which are sorted by commit.
    private static final class Slot {
        final Version version;
        final NavigableSet<Slot> ofKey;
        final int commit;
        final int initialPosition;
        boolean isQueued;

        Slot(Version version, NavigableSet<Slot> ofKey, int commit, int initialPosition) {
            this.version = version;
            this.ofKey = ofKey;
            this.commit = commit;
            this.initialPosition = initialPosition;
        }
    }

    private final LevelGraph level;
    private final IncrementalOrder order;
    private final int[] initialPositions;

    /// By transaction: the versions that it wrote or read.
    private final List<List<Slot>> accessed = new ArrayList<>();

    /// The earliest first, so that choices that affect each other are made close together.
    private final PriorityQueue<Slot> unchecked =
            new PriorityQueue<>(Comparator.comparingInt(slot -> slot.initialPosition));

    private long steps;

    CandidateSchedule(DependencyGraph dependencies, LevelGraph level) {
        this.level = level;
        this.order = new IncrementalOrder(level.graph(), level.orderByCompletion());
        this.initialPositions =
                IntStream.range(0, level.graph().nodes()).map(order::position).toArray();
        for (int i = 0; i < dependencies.transactions(); i++) accessed.add(new ArrayList<>(2));
        dependencies.unordered().forEach(this::addKey);
    }

    private void addKey(List<Version> versions) {
        NavigableSet<Slot> ofKey =
                new TreeSet<>((a, b) ->
                        Integer.compare(order.position(a.commit), order.position(b.commit)));
        for (Version version : versions) {
            int commit = level.commit(version.write().transaction());
            Slot slot = new Slot(version, ofKey, commit, order.position(commit));
            ofKey.add(slot);
            accessed.get(version.write().transaction()).add(slot);
            version.reads().forEach(read -> accessed.get(read.transaction()).add(slot));
            recheck(slot);
        }
    }

    /// Two consecutive versions whose dependencies the schedule breaks, in their more likely order.
    Optional<Precedence> nextConflict() {
        while (!unchecked.isEmpty()) {
            Slot slot = unchecked.element();
            Slot next = slot.ofKey.higher(slot);
            if (next != null) {
                Precedence present = new Precedence(slot.version, next.version);
                if (!respects(present))
                    return Optional.of(
                            displacement(present) <= displacement(present.reversed())
                                    ? present
                                    : present.reversed());
            }
            unchecked.remove().isQueued = false;
        }
        return Optional.empty();
    }

    /// How far a precedence departs from the first schedule, which is closest to what really
    /// happened.
    int displacement(Precedence precedence) {
        return precedence.dependencies().stream()
                .mapToInt(edge ->
                        initialPositions[level.tail(edge)] - initialPositions[level.head(edge)])
                .max()
                .orElseThrow();
    }

    private boolean respects(Precedence precedence) {
        steps += precedence.older.reads().size() + 1;
        for (Dependency edge : precedence.dependencies()) {
            if (order.position(level.tail(edge)) > order.position(level.head(edge))) return false;
        }
        return true;
    }

    /// See [IncrementalOrder#add].
    List<Integer> add(Dependency edge) {
        return order.add(level.tail(edge), level.head(edge), this);
    }

    void removeLast() {
        order.removeLast();
    }

    long steps() {
        return steps + order.steps();
    }

    @Override
    public void beforeMove(int node) {
        for (Slot slot : accessedBy(node)) {
            if (slot.commit != node) continue;
            recheck(slot.ofKey.lower(slot));
            slot.ofKey.remove(slot);
        }
    }

    @Override
    public void afterMove(int node) {
        for (Slot slot : accessedBy(node)) {
            if (slot.commit == node) slot.ofKey.add(slot);
            if (slot.version.write().transaction() == level.sourceNode(node))
                recheck(slot.ofKey.lower(slot));
            recheck(slot);
        }
    }

    private List<Slot> accessedBy(int node) {
        int owner = level.sourceNode(node);
        return owner < accessed.size() ? accessed.get(owner) : List.of();
    }

    private void recheck(@Nullable Slot slot) {
        steps++;
        if (slot == null || slot.isQueued) return;
        slot.isQueued = true;
        unchecked.add(slot);
    }
}
