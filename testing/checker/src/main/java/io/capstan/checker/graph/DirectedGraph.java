package io.capstan.checker.graph;

import io.capstan.checker.history.IntColumn;
import java.util.Arrays;

/// A directed graph over nodes `0..n-1`. Edges are numbered in the order of their addition and may
/// repeat. An edge takes about twenty bytes.
public final class DirectedGraph {
    /// Heap per edge: two columns that grow by half, and the index of [#outgoing].
    public static final long EDGE_BYTES = 24;

    private final int nodes;
    private final IntColumn from = new IntColumn();
    private final IntColumn to = new IntColumn();
    private int[] begins = {};
    private int[] outgoing = {};

    public DirectedGraph(int nodes) {
        this.nodes = nodes;
    }

    /// Adds an edge and returns its number.
    public int add(int tail, int head) {
        from.add(tail);
        to.add(head);
        return from.size() - 1;
    }

    public int nodes() {
        return nodes;
    }

    public int edges() {
        return from.size();
    }

    public int tail(int edge) {
        return from.cell(edge);
    }

    public int head(int edge) {
        return to.cell(edge);
    }

    /// Approximate heap usage.
    public long bytes() {
        return edges() * EDGE_BYTES + 4L * nodes;
    }

    /// The numbers of the edges that leave a node, in order of addition.
    public int[] outgoing(int node) {
        index();
        return Arrays.copyOfRange(outgoing, begins[node], begins[node + 1]);
    }

    private void index() {
        if (outgoing.length == edges() && begins.length == nodes + 1) {
            return;
        }
        begins = new int[nodes + 1];
        for (int e = 0; e < edges(); e++) {
            begins[from.cell(e) + 1]++;
        }
        for (int node = 0; node < nodes; node++) {
            begins[node + 1] += begins[node];
        }
        int[] next = Arrays.copyOf(begins, nodes);
        outgoing = new int[edges()];
        for (int e = 0; e < edges(); e++) {
            outgoing[next[from.cell(e)]++] = e;
        }
    }

    /// The nodes in topological order. If there is a cycle, nodes that are on a cycle or reachable
    /// from one are missing.
    public int[] order() {
        int[] incoming = new int[nodes];
        for (int e = 0; e < edges(); e++) {
            incoming[to.cell(e)]++;
        }
        int[] order = new int[nodes];
        int known = 0;
        for (int node = 0; node < nodes; node++) {
            if (incoming[node] == 0) order[known++] = node;
        }
        for (int done = 0; done < known; done++) {
            for (int edge : outgoing(order[done])) {
                if (--incoming[to.cell(edge)] == 0) order[known++] = to.cell(edge);
            }
        }
        return Arrays.copyOf(order, known);
    }

    /// The edges of a shortest path, in order; empty if there is none or the nodes are the same.
    public int[] path(int source, int target) {
        return path(source, target, edges());
    }

    /// Like [#path(int, int)], but only over the edges with a number below the bound.
    public int[] path(int source, int target, int edgeBound) {
        return ShortestPathSearch.path(this, source, target, edgeBound);
    }

    /// The edges of a short cycle, in order, beginning anywhere; empty if there is none.
    public int[] cycle() {
        return ShortestPathSearch.cycle(this);
    }
}
