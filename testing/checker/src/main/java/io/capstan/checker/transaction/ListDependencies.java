package io.capstan.checker.transaction;

import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.KeyAccesses.Read;
import io.capstan.checker.transaction.KeyAccesses.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Derives the dependencies on one list. Every read must be a prefix of the longest, which
/// therefore shows the order of the appends. Committed appends that it lacks come after all that it
/// has.
final class ListDependencies {
    private final AccessIndex index;
    private final KeyAccesses key;
    private final DependencyGraph graph;
    private final FoundAnomalies findings;

    private ListDependencies(
            AccessIndex index, KeyAccesses key, DependencyGraph graph, FoundAnomalies findings) {
        this.index = index;
        this.key = key;
        this.graph = graph;
        this.findings = findings;
    }

    static void add(
            AccessIndex index, KeyAccesses key, DependencyGraph graph, FoundAnomalies findings) {
        ListDependencies list = new ListDependencies(index, key, graph, findings);
        key.reads.stream()
                .max(Comparator.comparingInt(read -> read.elements().size()))
                .ifPresentOrElse(list::derive, () -> list.addUnordered(index.committedWrites(key)));
    }

    private void derive(Read longest) {
        List<Read> prefixes =
                key.reads.stream().filter(read -> checkPrefix(read, longest)).toList();
        key.reads.forEach(this::addReadDependency);
        if (!checkElements(longest)) return;
        NavigableMap<Integer, Write> appends = committedAppends(longest);
        @Nullable Write previous = null;
        for (Write append : appends.values()) {
            if (previous != null) addOrder(previous, append, longest);
            previous = append;
        }
        // If reads disagree, an append that the longest lacks may be on another branch of the list.
        List<Write> unread = prefixes.size() == key.reads.size() ? unread(longest) : List.of();
        for (Write append : unread) {
            if (previous != null) addOrder(previous, append, longest);
        }
        addUnordered(unread);
        addAntiDependencies(prefixes, appends, unread);
    }

    private boolean checkPrefix(Read read, Read longest) {
        int differs =
                Arrays.mismatch(
                        read.elements().toArray(),
                        longest.elements().subList(0, read.elements().size()).toArray());
        if (differs < 0) return true;
        checkElements(read);
        findings.add(
                AnomalyType.INCOMPATIBLE_ORDER,
                () ->
                        read.describe()
                                + ", but "
                                + longest.describe()
                                + ": element number "
                                + (differs + 1)
                                + " is "
                                + read.elements().get(differs).abbreviated()
                                + " in one and "
                                + longest.elements().get(differs).abbreviated()
                                + " in the other.",
                read.transaction(),
                longest.transaction());
        return false;
    }

    /// Whether each element occurs once, and after the earlier appends of its transaction.
    private boolean checkElements(Read read) {
        Set<Value> seen = new LinkedHashSet<>();
        boolean ordered = true;
        for (Value element : read.elements()) {
            if (!seen.add(element)) {
                findings.add(
                        AnomalyType.DUPLICATE_ELEMENTS,
                        () ->
                                read.describe()
                                        + ", which has "
                                        + element.abbreviated()
                                        + " more than once.",
                        read.transaction());
                return false;
            }
            Write write = key.writesByValue.get(element);
            if (write == null || write.ordinal() == 0) continue;
            Write earlier = key.writesOf(write.transaction()).get(write.ordinal() - 1);
            if (seen.contains(earlier.step().value())) continue;
            findings.add(
                    AnomalyType.INCOMPATIBLE_ORDER,
                    () ->
                            read.describe()
                                    + ", where "
                                    + write.name()
                                    + " does not follow "
                                    + earlier.name()
                                    + ", an earlier step.",
                    read.transaction(),
                    write.transaction());
            ordered = false;
        }
        return ordered;
    }

    /// By position in the list.
    private NavigableMap<Integer, Write> committedAppends(Read read) {
        NavigableMap<Integer, Write> appends = new TreeMap<>();
        for (int position = 0; position < read.elements().size(); position++) {
            Write write = key.writesByValue.get(read.elements().get(position));
            if (write != null && index.isCommitted(write.transaction()))
                appends.put(position, write);
        }
        return appends;
    }

    private List<Write> unread(Read longest) {
        Set<Value> read = new LinkedHashSet<>(longest.elements());
        return index.committedWrites(key).stream()
                .filter(write -> !read.contains(write.step().value()))
                .toList();
    }

    private void addOrder(Write earlier, Write later, Read witness) {
        graph.add(
                new Dependency(
                        earlier.transaction(),
                        later.transaction(),
                        Dependency.Kind.WW,
                        key.key,
                        (_, _) ->
                                earlier.describe()
                                        + " before "
                                        + later.name()
                                        + ", as "
                                        + FoundAnomalies.name(witness.transaction())
                                        + " read "
                                        + witness.step().value().abbreviated()
                                        + " (events "
                                        + index.span(witness.transaction()).events()
                                        + ")"));
    }

    private void addUnordered(List<Write> unread) {
        graph.addUnordered(
                unread.stream()
                        .map(write -> new DependencyGraph.Version(key, write, List.of()))
                        .toList());
    }

    private void addReadDependency(Read read) {
        Write source = key.source(read);
        if (read.isExternal() && source != null && index.isCommitted(source.transaction()))
            graph.add(key.readDependency(source, read));
    }

    private void addAntiDependencies(
            List<Read> prefixes, NavigableMap<Integer, Write> appends, List<Write> unread) {
        List<Read> complete = new ArrayList<>();
        for (Read read : prefixes) {
            Write source = key.source(read);
            if (!read.isExternal() || (source != null && !key.isFinal(source))) continue;
            Map.Entry<Integer, Write> next = appends.ceilingEntry(read.elements().size());
            if (next == null) complete.add(read);
            else graph.add(key.antiDependency(read, next.getValue().transaction()));
        }
        graph.addAntiDependencies(key, complete, unread);
    }
}
