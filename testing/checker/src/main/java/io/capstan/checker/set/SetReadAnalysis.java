package io.capstan.checker.set;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.linearizability.CheckLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Processes the events of a set in order and collects what its reads show about each element.
final class SetReadAnalysis {
    private final History history;
    private final CheckLimits limits;
    private final TreeSet<Integer> duplicated = new TreeSet<>();
    private final TreeSet<Integer> unexpected = new TreeSet<>();
    private @Nullable ReadAnomaly firstDuplicate;
    private @Nullable ReadAnomaly firstUnexpected;
    private long stepsLeft;
    private @Nullable String unfinished;

    /// A read that found a duplicate or unexpected element.
    record ReadAnomaly(int read, int element) {}

    SetReadAnalysis(History history, CheckLimits limits) {
        this.history = history;
        this.limits = limits;
        this.stepsLeft = limits.stepsPerKey();
    }

    /// The elements of the set in these rows, by the first attempt to add each.
    List<ElementHistory> take(int[] rows) {
        Map<Integer, ElementHistory> elements = new TreeMap<>();
        List<ElementHistory> begun = new ArrayList<>();
        for (int row : rows) {
            if (history.kind(row) != RegisterOperationKind.READ) {
                elements.putIfAbsent(history.first(row), new ElementHistory(row));
            }
        }
        for (long moment : orderedEvents(rows)) {
            int row = (int) moment;
            boolean begins = moment >>> Integer.SIZE == history.invoked(row);
            if (history.kind(row) == RegisterOperationKind.READ) {
                if (!begins) read(row, elements, begun);
            } else {
                add(row, begins, elements, begun);
            }
            if (unfinished != null) break;
        }
        return List.copyOf(elements.values());
    }

    /// The invocations of additions and the completions of all successful operations, in order;
    /// each encoded as the event, then the row.
    private long[] orderedEvents(int[] rows) {
        long[] moments = new long[2 * rows.length];
        int n = 0;
        for (int row : rows) {
            if (history.kind(row) != RegisterOperationKind.READ) {
                moments[n++] = (long) history.invoked(row) << Integer.SIZE | row;
            }
            if (history.outcome(row) == OperationOutcome.OK) {
                moments[n++] = (long) history.completed(row) << Integer.SIZE | row;
            }
        }
        Arrays.sort(moments, 0, n);
        return Arrays.copyOf(moments, n);
    }

    private void add(
            int row,
            boolean begins,
            Map<Integer, ElementHistory> elements,
            List<ElementHistory> begun) {
        ElementHistory element = elements.get(history.first(row));
        if (element == null) return;
        if (!begins) element.acknowledged(history.completed(row));
        else if (element.add == row) begun.add(element);
    }

    private void read(int row, Map<Integer, ElementHistory> elements, List<ElementHistory> begun) {
        TreeSet<Integer> there = new TreeSet<>();
        for (int element : history.elements(row)) {
            if (!there.add(element)) recordDuplicate(element, row);
            if (!hadBegun(elements.get(element), row)) recordUnexpected(element, row);
        }
        for (ElementHistory element : begun) {
            if (there.contains(history.first(element.add))) element.found(history, row);
            else element.missed(history, row);
        }
        stepsLeft -= begun.size() + there.size();
        if (stepsLeft < 0) {
            unfinished = "gave up after " + limits.stepsPerKey() + " steps; raise the step limit";
        } else if (limits.cancellation().isRequested()) {
            unfinished = "the time limit was reached; raise it";
        }
    }

    private boolean hadBegun(@Nullable ElementHistory element, int read) {
        return element != null && history.invoked(element.add) < history.completed(read);
    }

    private void recordDuplicate(int element, int row) {
        duplicated.add(element);
        if (firstDuplicate == null) firstDuplicate = new ReadAnomaly(row, element);
    }

    private void recordUnexpected(int element, int row) {
        unexpected.add(element);
        if (firstUnexpected == null) firstUnexpected = new ReadAnomaly(row, element);
    }

    /// Which limit stopped the analysis, if any.
    @Nullable String unfinished() {
        return unfinished;
    }

    /// The first read that found an element twice, if any did.
    @Nullable ReadAnomaly firstDuplicate() {
        return firstDuplicate;
    }

    /// The first read that found an element that no process had tried to add, if any.
    @Nullable ReadAnomaly firstUnexpected() {
        return firstUnexpected;
    }

    List<Integer> duplicated() {
        return List.copyOf(duplicated);
    }

    List<Integer> unexpected() {
        return List.copyOf(unexpected);
    }
}
