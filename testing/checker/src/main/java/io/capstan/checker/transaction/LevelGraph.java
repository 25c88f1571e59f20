package io.capstan.checker.transaction;

import io.capstan.checker.graph.DirectedGraph;
import io.capstan.checker.history.OperationSpan;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The graph that has a cycle if and only if the dependencies have one that a level forbids.
///
/// It has the dependencies that count at the level. For snapshot isolation each transaction is two
/// nodes, its snapshot and then its commit: an anti-dependency leads from a snapshot to a commit,
/// every other dependency from a commit to a snapshot. So no path has two anti-dependencies in a
/// row.
final class LevelGraph {
    private final DependencyGraph source;
    private final boolean hasSnapshots;
    private final List<Dependency> dependencies;
    private final DirectedGraph graph;

    /// @param edges the edges of the source to consider
    LevelGraph(DependencyGraph source, List<Dependency> edges, IsolationLevel level) {
        this.source = source;
        this.hasSnapshots = level.isolation() == IsolationLevel.Isolation.SNAPSHOT_ISOLATION;
        this.dependencies = edges.stream().filter(edge -> edge.kind().countsAt(level)).toList();
        this.graph = new DirectedGraph(source.nodes() + (hasSnapshots ? source.transactions() : 0));
        dependencies.forEach(edge -> graph.add(tail(edge), head(edge)));
        for (int transaction = 0;
                hasSnapshots && transaction < source.transactions();
                transaction++) {
            graph.add(transaction, commit(transaction));
        }
    }

    DirectedGraph graph() {
        return graph;
    }

    int tail(Dependency edge) {
        return edge.kind().isAntiDependency() ? edge.from() : commit(edge.from());
    }

    int head(Dependency edge) {
        return edge.kind().isAntiDependency() ? commit(edge.to()) : edge.to();
    }

    int commit(int node) {
        return hasSnapshots && source.isTransaction(node) ? source.nodes() + node : node;
    }

    /// The transaction or junction to which a node belongs.
    int sourceNode(int node) {
        return node < source.nodes() ? node : node - source.nodes();
    }

    /// The dependency that begins with an edge; none for edges from a junction or within a
    /// transaction.
    @Nullable Dependency dependency(int edge) {
        return edge < dependencies.size() && source.isTransaction(dependencies.get(edge).from())
                ? dependencies.get(edge)
                : null;
    }

    private static long likelyCommit(OperationSpan span) {
        return span.isOk() ? span.completed() : span.invoked();
    }

    /// A topological order that is close to the order of completion. The graph must have no cycle.
    int[] orderByCompletion() {
        int[] order = graph.order();
        if (order.length < graph.nodes())
            throw new IllegalStateException("a forbidden cycle was not reported");
        long[] deadline = new long[order.length];
        for (int i = order.length - 1; i >= 0; i--) {
            int owner = sourceNode(order[i]);
            long earliest =
                    source.isTransaction(owner)
                            ? likelyCommit(source.span(owner))
                            : OperationSpan.NEVER;
            for (int edge : graph.outgoing(order[i]))
                earliest = Math.min(earliest, deadline[graph.head(edge)]);
            deadline[order[i]] = earliest;
        }
        return Arrays.stream(order)
                .boxed()
                .sorted(Comparator.comparingLong(node -> deadline[node]))
                .mapToInt(node -> node)
                .toArray();
    }
}
