package io.capstan.checker.graph;

import io.capstan.checker.history.IntColumn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A topological order that is repaired as edges are added (Pearce & Kelly 2006). An edge that
/// would close a cycle is refused. Edges are removed in the reverse order of their addition, which
/// moves no node.
public final class IncrementalOrder {
    private static final int NONE = -1;

    /// Learns which nodes a repair moves. All positions change between the two rounds of calls.
    public interface Listener {
        void beforeMove(int node);

        void afterMove(int node);
    }

    /// The edges of each node in one direction, as linked lists with the latest edge first.
    private static final class Adjacency {
        final int[] latest;
        final IntColumn earlier = new IntColumn();
        final IntColumn target = new IntColumn();

        Adjacency(int nodes) {
            latest = new int[nodes];
            Arrays.fill(latest, NONE);
        }

        void add(int from, int to) {
            earlier.add(latest[from]);
            latest[from] = target.size();
            target.add(to);
        }

        void removeLast(int from) {
            latest[from] = earlier.cell(latest[from]);
            earlier.removeLast();
            target.removeLast();
        }
    }

    private final Adjacency forward;
    private final Adjacency backward;
    private final int[] nodeAt;
    private final int[] position;
    private final int[] reachedBy;
    private final int[] reachedIn;
    private int search;
    private long steps;

    /// Begins with the edges of a graph, which keep their numbers, and a topological order of it.
    public IncrementalOrder(DirectedGraph graph, int[] order) {
        forward = new Adjacency(graph.nodes());
        backward = new Adjacency(graph.nodes());
        nodeAt = order.clone();
        position = new int[graph.nodes()];
        reachedBy = new int[graph.nodes()];
        reachedIn = new int[graph.nodes()];
        for (int i = 0; i < order.length; i++) position[order[i]] = i;
        for (int edge = 0; edge < graph.edges(); edge++) link(graph.tail(edge), graph.head(edge));
    }

    public int position(int node) {
        return position[node];
    }

    /// The edges visited so far.
    public long steps() {
        return steps;
    }

    /// Adds an edge between two different nodes and returns nothing, or refuses it and returns the
    /// edges of a shortest path from its head to its tail.
    public List<Integer> add(int tail, int head, Listener listener) {
        int low = position[head];
        int high = position[tail];
        if (low < high) {
            int[] descendants = reach(forward, head, low, high);
            if (reachedIn[tail] == search) return path(head, tail);
            reorder(reach(backward, tail, low, high), descendants, listener);
        }
        link(tail, head);
        return List.of();
    }

    public void removeLast() {
        int edge = forward.target.size() - 1;
        int head = forward.target.cell(edge);
        forward.removeLast(backward.target.cell(edge));
        backward.removeLast(head);
    }

    private void link(int tail, int head) {
        forward.add(tail, head);
        backward.add(head, tail);
    }

    /// The ascending positions of the nodes that a node reaches between two positions.
    private int[] reach(Adjacency edges, int source, int low, int high) {
        IntColumn found = new IntColumn();
        found.add(position[source]);
        reachedIn[source] = ++search;
        for (int done = 0; done < found.size(); done++) {
            for (int edge = edges.latest[nodeAt[found.cell(done)]];
                    edge != NONE;
                    edge = edges.earlier.cell(edge)) {
                steps++;
                int node = edges.target.cell(edge);
                if (reachedIn[node] == search || position[node] < low || position[node] > high)
                    continue;
                reachedIn[node] = search;
                reachedBy[node] = edge;
                found.add(position[node]);
            }
        }
        int[] positions = found.toArray();
        Arrays.sort(positions);
        return positions;
    }

    private List<Integer> path(int source, int target) {
        List<Integer> edges = new ArrayList<>();
        for (int node = target; node != source; node = backward.target.cell(reachedBy[node])) {
            edges.add(reachedBy[node]);
        }
        return edges.reversed();
    }

    /// Gives the lowest of all these positions to the ancestors, and the others to the descendants.
    private void reorder(int[] ancestors, int[] descendants, Listener listener) {
        int[] positions = Arrays.copyOf(ancestors, ancestors.length + descendants.length);
        System.arraycopy(descendants, 0, positions, ancestors.length, descendants.length);
        int[] nodes = new int[positions.length];
        Arrays.setAll(nodes, i -> nodeAt[positions[i]]);
        Arrays.sort(positions);
        for (int node : nodes) listener.beforeMove(node);
        for (int i = 0; i < nodes.length; i++) {
            position[nodes[i]] = positions[i];
            nodeAt[positions[i]] = nodes[i];
        }
        for (int node : nodes) listener.afterMove(node);
    }
}
