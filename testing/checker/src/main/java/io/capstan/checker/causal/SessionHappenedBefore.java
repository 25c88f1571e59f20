package io.capstan.checker.causal;

import io.capstan.checker.graph.DirectedGraph;
import io.capstan.checker.history.IntColumn;
import io.capstan.checker.history.ReadsFrom;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The happened-before relation of causal memory for one session, computed by saturation: if a
/// write to a key comes before a read of the session that found another write to that key, the
/// first write comes before the second.
///
/// Every node has a level: the index of the first read of the session that it comes before. Levels
/// only decrease, so the saturation ends; the reads are processed again until nothing changes.
final class SessionHappenedBefore {
    private static final int UNSEEN = Integer.MAX_VALUE;

    private final CausalOrder order;
    private final WritesByKey writes;
    private final DirectedGraph before;
    private final int[] reads;
    private final int[] level;

    /// By node: the nodes that saturation placed before it.
    private final Map<Integer, IntColumn> forced = new TreeMap<>();

    private final TreeSet<Long> known = new TreeSet<>();
    private final IntColumn older = new IntColumn();
    private final IntColumn newer = new IntColumn();
    private final IntColumn forcingReads = new IntColumn();
    private final Deque<Integer> loweredNodes = new ArrayDeque<>();
    private long stepsLeft;
    private boolean changed;

    /// The result of the saturation.
    ///
    /// @param pattern the violation found, if any
    /// @param steps how many steps it took
    record SaturationResult(Optional<CausalAnomaly> pattern, long steps) {}

    /// @param before the direct edges of the causal order, reversed
    private SessionHappenedBefore(
            CausalOrder order,
            WritesByKey writes,
            DirectedGraph before,
            int[] reads,
            long maxSteps) {
        this.order = order;
        this.writes = writes;
        this.before = before;
        this.reads = reads;
        this.stepsLeft = maxSteps;
        this.level = new int[order.size()];
        Arrays.fill(level, UNSEEN);
    }

    static SaturationResult of(
            CausalOrder order,
            WritesByKey writes,
            DirectedGraph before,
            int[] reads,
            long maxSteps) {
        SessionHappenedBefore view =
                new SessionHappenedBefore(order, writes, before, reads, maxSteps);
        return new SaturationResult(view.pattern(), maxSteps - view.stepsLeft);
    }

    private Optional<CausalAnomaly> pattern() {
        for (int i = 0; i < reads.length; i++) {
            moveBefore(reads[i], i);
        }
        Optional<CausalAnomaly> initial = Optional.empty();
        do {
            changed = false;
            for (int i = 0; i < reads.length && initial.isEmpty() && stepsLeft > 0; i++) {
                initial = checkRead(i);
            }
        } while (changed && initial.isEmpty() && stepsLeft > 0);
        return initial.isPresent() || stepsLeft <= 0 ? initial : cycle();
    }

    /// Places a node, and everything before it, before a read.
    private void moveBefore(int node, int read) {
        if (level[node] <= read) return;
        level[node] = read;
        loweredNodes.add(node);
        while (!loweredNodes.isEmpty()) {
            int next = loweredNodes.removeLast();
            for (int edge : before.outgoing(next)) {
                lower(before.head(edge), read);
            }
            IntColumn more = forced.get(next);
            for (int i = 0; more != null && i < more.size(); i++) {
                lower(more.cell(i), read);
            }
        }
    }

    private void lower(int node, int read) {
        stepsLeft--;
        if (level[node] > read) {
            level[node] = read;
            changed = true;
            loweredNodes.add(node);
        }
    }

    private Optional<CausalAnomaly> checkRead(int i) {
        int read = reads[i];
        int origin = order.origin(read);
        IntColumn others = new IntColumn();
        writes.latestWhere(read, origin, write -> level[write] <= i, others::add);
        stepsLeft -= others.size() + 1;
        if (origin == ReadsFrom.INITIAL) {
            return others.size() == 0
                    ? Optional.empty()
                    : Optional.of(initialRead(others.cell(0), read));
        }
        for (int j = 0; j < others.size(); j++) {
            addForcedOrder(others.cell(j), origin, read);
        }
        return Optional.empty();
    }

    private void addForcedOrder(int write, int origin, int read) {
        boolean fresh = known.add((long) write << Integer.SIZE | origin);
        if (!fresh || order.isBefore(write, origin)) {
            return;
        }
        forced.computeIfAbsent(origin, node -> new IntColumn()).add(write);
        older.add(write);
        newer.add(origin);
        forcingReads.add(read);
        changed = true;
        moveBefore(write, level[origin]);
    }

    /// The edges of the causal order, then the forced ones in the order in which they were derived.
    private DirectedGraph graph() {
        DirectedGraph whole = new DirectedGraph(order.size());
        for (int edge = 0; edge < before.edges(); edge++) {
            whole.add(/* tail= */ before.head(edge), /* head= */ before.tail(edge));
        }
        for (int i = 0; i < older.size(); i++) {
            whole.add(older.cell(i), newer.cell(i));
        }
        return whole;
    }

    private CausalAnomaly initialRead(int write, int read) {
        DirectedGraph whole = graph();
        return new CausalAnomaly.WriteHBInitRead(
                write, read, premises(whole, whole.path(write, read)));
    }

    /// The nodes from which the edges follow. A forced edge follows from a path of earlier edges
    /// that leads from the older write to the forcing read. An edge within a session needs no
    /// nodes.
    private List<Integer> premises(DirectedGraph whole, int[] edges) {
        TreeSet<Integer> nodes = new TreeSet<>();
        TreeSet<Integer> pending = new TreeSet<>(Arrays.stream(edges).boxed().toList());
        while (!pending.isEmpty()) {
            int edge = pending.removeLast();
            int tail = whole.tail(edge);
            int head = whole.head(edge);
            if (edge >= before.edges()) {
                int read = forcingReads.cell(edge - before.edges());
                nodes.addAll(List.of(tail, head, read));
                Arrays.stream(whole.path(tail, read, edge)).forEach(pending::add);
            } else if (order.lane(tail) != order.lane(head)) {
                nodes.addAll(List.of(tail, head));
            }
        }
        return List.copyOf(nodes);
    }

    private Optional<CausalAnomaly> cycle() {
        if (older.size() == 0) {
            return Optional.empty();
        }
        DirectedGraph whole = graph();
        int[] cycle = whole.cycle();
        if (cycle.length == 0) {
            return Optional.empty();
        }
        return Optional.of(
                new CausalAnomaly.CyclicHB(
                        CausalChecker.steps(whole, cycle, before.edges(), forcingReads),
                        premises(whole, cycle)));
    }
}
