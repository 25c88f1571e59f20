package io.capstan.checker.transaction;

import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.KeyAccesses.Read;
import io.capstan.checker.transaction.KeyAccesses.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The certain dependencies between committed transactions, and the versions whose order is open.
///
/// The first nodes are the transactions. The others are junctions, which keep the number of edges
/// linear where many transactions precede many others. A path from one transaction through
/// junctions to another is one dependency, of the kind of its first edge. None leads back to its
/// own start.
final class DependencyGraph {
    /// With more later writers than this, readers reach them through junctions.
    private static final int MAX_DIRECT_WRITERS = 2;

    /// A committed write with the reads that found it.
    record Version(KeyAccesses key, Write write, List<Read> reads) {}

    private final AccessIndex index;
    private final List<Dependency> edges = new ArrayList<>();
    private final List<List<Version>> unordered = new ArrayList<>();
    private int nodes;

    DependencyGraph(AccessIndex index) {
        this.index = index;
        this.nodes = index.transactions().size();
    }

    int nodes() {
        return nodes;
    }

    int transactions() {
        return index.transactions().size();
    }

    boolean isTransaction(int node) {
        return node < transactions();
    }

    OperationSpan span(int transaction) {
        return index.span(transaction);
    }

    List<Dependency> edges() {
        return edges;
    }

    /// Groups of versions of one key each.
    List<List<Version>> unordered() {
        return unordered;
    }

    void add(Dependency edge) {
        if (edge.from() != edge.to()) edges.add(edge);
    }

    void addUnordered(List<Version> versions) {
        if (versions.size() > 1) unordered.add(versions);
    }

    /// Makes each reader precede each writer but itself.
    ///
    /// @param later one write of each writer, by transaction
    void addAntiDependencies(KeyAccesses key, List<Read> reads, List<Write> later) {
        if (reads.size() <= 1 || later.size() <= MAX_DIRECT_WRITERS) {
            reads.forEach(read ->
                    later.forEach(write -> add(key.antiDependency(read, write.transaction()))));
            return;
        }
        List<Integer> writers = later.stream().map(Write::transaction).toList();
        Dependency link = new Dependency(0, 0, Dependency.Kind.RW, key.key, (_, _) -> "");
        int ascending = chain(writers, link);
        int descending = chain(writers.reversed(), link);
        for (Read read : reads) {
            int own = Math.max(-1, Collections.binarySearch(writers, read.transaction()));
            if (own + 1 < writers.size()) add(key.antiDependency(read, ascending + own + 1));
            if (own > 0) add(key.antiDependency(read, descending + writers.size() - own));
        }
    }

    /// Adds the order of each process and that of real time.
    void addTemporalOrder() {
        List<Integer> committed =
                IntStream.range(0, transactions()).filter(index::isCommitted).boxed().toList();
        Map<Value, List<Integer>> processes = new LinkedHashMap<>();
        committed.forEach(each ->
                processes.computeIfAbsent(span(each).process(), _ -> new ArrayList<>()).add(each));
        processes.values().forEach(this::addProcessOrder);
        int first = chain(committed, Dependency.realtime(0, 0));
        for (int transaction : committed) {
            int next = firstInvokedAfter(committed, span(transaction));
            if (next < committed.size()) add(Dependency.realtime(transaction, first + next));
        }
    }

    private void addProcessOrder(List<Integer> session) {
        int first = chain(session.subList(1, session.size()), Dependency.process(0, 0));
        for (int i = 0; i + 1 < session.size(); i++) {
            if (span(session.get(i)).isOk()) add(Dependency.process(session.get(i), first + i));
        }
    }

    private int firstInvokedAfter(List<Integer> candidates, OperationSpan earlier) {
        int low = 0;
        int high = candidates.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (earlier.precedes(span(candidates.get(middle)))) high = middle;
            else low = middle + 1;
        }
        return low;
    }

    /// Adds a junction for each target that leads to it and to all later ones; returns the first.
    private int chain(List<Integer> targets, Dependency link) {
        int first = nodes;
        for (int target : targets) {
            if (nodes > first) add(link.between(nodes - 1, nodes));
            add(link.between(nodes++, target));
        }
        return first;
    }
}
