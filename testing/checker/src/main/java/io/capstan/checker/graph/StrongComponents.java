package io.capstan.checker.graph;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/// Finds the strongly connected components of a graph (Tarjan 1972), without recursion. An edge is
/// on a cycle if and only if both its ends are in one component.
public final class StrongComponents {
    private static final int OPEN = -1;

    private static final class Visit {
        final int node;
        final int[] edges;
        int next;
        int lowLink;

        Visit(int node, int[] edges, int lowLink) {
            this.node = node;
            this.edges = edges;
            this.lowLink = lowLink;
        }
    }

    private final DirectedGraph graph;
    private final int[] component;

    /// By node: its position in the depth-first search, from 1.
    private final int[] number;

    private final int[] unassigned;
    private final Deque<Visit> path = new ArrayDeque<>();
    private int unassignedCount;
    private int visited;

    public StrongComponents(DirectedGraph graph) {
        this.graph = graph;
        this.component = new int[graph.nodes()];
        this.number = new int[graph.nodes()];
        this.unassigned = new int[graph.nodes()];
        Arrays.fill(component, OPEN);
        for (int edge = 0; edge < graph.edges(); edge++) {
            if (number[graph.tail(edge)] == 0) search(graph.tail(edge));
        }
    }

    public boolean isOnCycle(int edge) {
        return component[graph.tail(edge)] == component[graph.head(edge)];
    }

    private void search(int root) {
        enter(root);
        while (!path.isEmpty()) {
            Visit visit = path.getLast();
            if (visit.next == visit.edges.length) {
                leave(path.removeLast());
                continue;
            }
            int head = graph.head(visit.edges[visit.next++]);
            if (number[head] == 0) enter(head);
            else if (component[head] == OPEN) visit.lowLink = Math.min(visit.lowLink, number[head]);
        }
    }

    private void enter(int node) {
        number[node] = ++visited;
        unassigned[unassignedCount++] = node;
        path.addLast(new Visit(node, graph.outgoing(node), visited));
    }

    private void leave(Visit visit) {
        if (visit.lowLink < number[visit.node]) {
            path.getLast().lowLink = Math.min(path.getLast().lowLink, visit.lowLink);
            return;
        }
        while (component[visit.node] == OPEN) {
            component[unassigned[--unassignedCount]] = visit.node;
        }
    }
}
