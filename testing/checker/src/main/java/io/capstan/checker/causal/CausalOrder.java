package io.capstan.checker.causal;

import io.capstan.checker.graph.DirectedGraph;
import io.capstan.checker.history.History;
import io.capstan.checker.history.IntColumn;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.history.RegisterOperationKind;
import java.util.Arrays;

/// The causal order of a history: the transitive closure of each session's order and of the edges
/// from each write to its reads.
///
/// Nodes are the operations that took effect, by invocation: acknowledged writes, reads with a
/// known source, and writes of unknown outcome that some process read. A lane is a sequence of
/// nodes in which each comes before the next: a session, or a single write of unknown outcome,
/// because later operations of its session need not come after it. Each node has a vector clock,
/// which says how many nodes of each lane come before it, itself included.
final class CausalOrder {
    private static final int NONE = -1;

    private final History history;
    private final ReadsFrom origins;
    private final IntColumn rows = new IntColumn();
    private final int[] nodeOf;
    private final IntColumn laneOf = new IntColumn();
    private final IntColumn place = new IntColumn();
    private final DirectedGraph graph;
    private final int lanes;
    private int[][] clocks = {};

    private CausalOrder(History history, ReadsFrom origins) {
        this.history = history;
        this.origins = origins;
        this.nodeOf = new int[history.size()];
        boolean[] wasRead = wereRead();
        this.lanes = place(wasRead);
        this.graph = new DirectedGraph(rows.size());
        connect();
    }

    static CausalOrder of(History history, ReadsFrom origins) {
        return new CausalOrder(history, origins);
    }

    private boolean[] wereRead() {
        boolean[] read = new boolean[history.size()];
        for (int row = 0; row < history.size(); row++) {
            if (origins.of(row) >= 0) read[origins.of(row)] = true;
        }
        return read;
    }

    private boolean isNode(int row, boolean[] wasRead) {
        return switch (history.kind(row)) {
            case READ -> origins.of(row) != ReadsFrom.AMBIGUOUS;
            case WRITE, CAS ->
                    history.outcome(row) == OperationOutcome.OK
                            || (history.outcome(row) == OperationOutcome.INFO && wasRead[row]);
        };
    }

    /// Numbers the nodes and gives each a lane and a position in it, from 1; returns the number of
    /// lanes.
    private int place(boolean[] wasRead) {
        int[] length = new int[history.processCount()];
        int count = length.length;
        Arrays.fill(nodeOf, NONE);
        for (int row = 0; row < history.size(); row++) {
            if (!isNode(row, wasRead)) continue;
            boolean known = history.outcome(row) == OperationOutcome.OK;
            nodeOf[row] = rows.size();
            rows.add(row);
            laneOf.add(known ? history.process(row) : count++);
            place.add(known ? ++length[history.process(row)] : 1);
        }
        return count;
    }

    private void connect() {
        int[] latest = new int[history.processCount()];
        Arrays.fill(latest, NONE);
        for (int node = 0; node < rows.size(); node++) {
            int row = row(node);
            int process = history.process(row);
            if (latest[process] != NONE) graph.add(latest[process], node);
            if (isRead(node) && origins.of(row) >= 0) graph.add(nodeOf[origins.of(row)], node);
            if (history.outcome(row) == OperationOutcome.OK) latest[process] = node;
        }
    }

    int size() {
        return rows.size();
    }

    int lanes() {
        return lanes;
    }

    int row(int node) {
        return rows.cell(node);
    }

    int lane(int node) {
        return laneOf.cell(node);
    }

    boolean isRead(int node) {
        return history.kind(row(node)) == RegisterOperationKind.READ;
    }

    int key(int node) {
        return history.keyOf(row(node));
    }

    /// The node of the write that a read found, or one of the negative constants of [ReadsFrom].
    int origin(int read) {
        int origin = origins.of(row(read));
        return origin >= 0 ? nodeOf[origin] : origin;
    }

    /// The direct edges of the order, before the closure.
    DirectedGraph graph() {
        return graph;
    }

    /// Heap needed by the vector clocks.
    long clockBytes() {
        return (long) size() * lanes * Integer.BYTES;
    }

    /// Computes the vector clocks. The order has no cycle, because every read ended after the write
    /// that it found had begun.
    void computeClocks() {
        clocks = new int[size()][];
        for (int node : graph.order()) {
            int[] clock = clocks[node] == null ? new int[lanes] : clocks[node];
            clock[lane(node)] = place.cell(node);
            clocks[node] = clock;
            for (int edge : graph.outgoing(node)) {
                int head = graph.head(edge);
                if (clocks[head] == null) clocks[head] = clock.clone();
                else join(clocks[head], clock);
            }
        }
    }

    private static void join(int[] clock, int[] other) {
        for (int i = 0; i < clock.length; i++) {
            clock[i] = Math.max(clock[i], other[i]);
        }
    }

    /// How many nodes of a lane come before this node, itself included.
    int ancestorsInLane(int node, int otherLane) {
        return clocks[node][otherLane];
    }

    int place(int node) {
        return place.cell(node);
    }

    /// Whether the first node is causally before the second, or the same.
    boolean isBefore(int node, int other) {
        return clocks[other][lane(node)] >= place(node);
    }
}
