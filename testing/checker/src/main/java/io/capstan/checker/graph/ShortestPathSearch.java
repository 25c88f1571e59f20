package io.capstan.checker.graph;

import java.util.Arrays;

/// Breadth-first search for paths and cycles of few edges.
final class ShortestPathSearch {
    /// Edges visited in search of a shorter cycle; then the best one found is returned.
    private static final long MAX_EDGES = 20_000_000;

    /// The search stops at a cycle of this length.
    private static final int SHORT = 2;

    private static final int UNSEEN = -1;
    private static final int SOURCE = -2;

    private final DirectedGraph graph;
    private final int edgeBound;
    private final int[] reachedBy;
    private final int[] queue;
    private long edgesLeft = MAX_EDGES;

    private ShortestPathSearch(DirectedGraph graph, int edgeBound) {
        this.graph = graph;
        this.edgeBound = edgeBound;
        this.reachedBy = new int[graph.nodes()];
        this.queue = new int[graph.nodes()];
    }

    static int[] path(DirectedGraph graph, int source, int target, int edgeBound) {
        return source == target
                ? new int[0]
                : new ShortestPathSearch(graph, edgeBound).path(source, target);
    }

    /// The edges from source to target, or a cycle if they are the same node; empty if there is no
    /// path.
    private int[] path(int source, int target) {
        Arrays.fill(reachedBy, UNSEEN);
        reachedBy[source] = SOURCE;
        queue[0] = source;
        int waiting = 1;
        for (int done = 0; done < waiting; done++) {
            for (int edge : graph.outgoing(queue[done])) {
                if (edge >= edgeBound) break;
                edgesLeft--;
                int head = graph.head(edge);
                if (head == target) {
                    return back(edge, source);
                }
                if (reachedBy[head] == UNSEEN) {
                    reachedBy[head] = edge;
                    queue[waiting++] = head;
                }
            }
        }
        return new int[0];
    }

    private int[] back(int last, int source) {
        int length = 1;
        for (int e = last; graph.tail(e) != source; e = reachedBy[graph.tail(e)]) length++;
        int[] path = new int[length];
        int edge = last;
        for (int i = length - 1; i >= 0; i--) {
            path[i] = edge;
            if (i > 0) edge = reachedBy[graph.tail(edge)];
        }
        return path;
    }

    static int[] cycle(DirectedGraph graph) {
        int[] order = graph.order();
        return order.length == graph.nodes()
                ? new int[0]
                : new ShortestPathSearch(graph, graph.edges()).cycle(order);
    }

    /// The shortest cycle found within the edge limit; at least one cycle is always found.
    private int[] cycle(int[] order) {
        boolean[] free = new boolean[graph.nodes()];
        for (int node : order) {
            free[node] = true;
        }
        markDeadEnds(free);
        int start = onCycle(free);
        int[] best = path(start, start);
        for (int node = 0; node < graph.nodes() && best.length > SHORT; node++) {
            if (free[node]) continue;
            edgesLeft -= graph.nodes();
            if (edgesLeft <= 0) break;
            int[] found = path(node, node);
            best = found.length > 0 && found.length < best.length ? found : best;
        }
        return best;
    }

    /// Marks the nodes from which no cycle can be reached.
    private void markDeadEnds(boolean[] free) {
        DirectedGraph back = new DirectedGraph(graph.nodes());
        for (int e = 0; e < graph.edges(); e++) {
            if (!free[graph.tail(e)] && !free[graph.head(e)])
                back.add(/* tail= */ graph.head(e), /* head= */ graph.tail(e));
        }
        boolean[] reached = new boolean[graph.nodes()];
        for (int node : back.order()) {
            reached[node] = true;
        }
        for (int node = 0; node < free.length; node++) {
            free[node] |= reached[node];
        }
    }

    /// A node on a cycle. Every unmarked node has an edge to another unmarked node, so following
    /// such edges ends in a cycle.
    private int onCycle(boolean[] free) {
        int node = 0;
        while (free[node]) node++;
        for (int steps = 0; steps < graph.nodes(); steps++) {
            for (int edge : graph.outgoing(node)) {
                if (!free[graph.head(edge)]) {
                    node = graph.head(edge);
                    break;
                }
            }
        }
        return node;
    }
}
