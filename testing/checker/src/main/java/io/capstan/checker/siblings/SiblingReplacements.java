package io.capstan.checker.siblings;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The values of one key: the write of each, and which values each write replaced or may have
/// replaced.
final class SiblingReplacements {
    private static final int NIL = 0;

    private final History history;

    /// By value: the row of its write, unless that failed.
    private final Map<Integer, Integer> writers = new TreeMap<>();

    /// By value: the values that its write may have replaced.
    private final Map<Integer, List<Integer>> replaces = new TreeMap<>();

    /// By value: an acknowledged write whose context names it.
    private final Map<Integer, Integer> replaced = new TreeMap<>();

    /// Values that a deletion may have removed.
    private final Set<Integer> deleted = new TreeSet<>();

    /// Values that a write of unknown outcome may replace at any time.
    private final Set<Integer> mayBeReplaced = new TreeSet<>();

    private final Map<Integer, ObservedValues> known = new TreeMap<>();

    /// The values of the key that a process read or wrote: since its last write, and before it.
    private record ObservedValues(Set<Integer> fresh, Set<Integer> old) {}

    SiblingReplacements(History history, int[] rows) {
        this.history = history;
        boolean contexts = false;
        for (int row : rows) {
            contexts |= history.hasContext(row);
        }
        for (int row : rows) {
            if (history.outcome(row) != OperationOutcome.FAIL) take(row, contexts);
        }
    }

    private void take(int row, boolean contexts) {
        if (history.kind(row) != RegisterOperationKind.READ) {
            if (contexts) recordWithContext(row);
            else recordWithoutContext(row);
        } else if (!contexts) {
            for (int value : history.elements(row)) known(row).fresh.add(value);
        }
    }

    private ObservedValues known(int row) {
        return known.computeIfAbsent(
                history.process(row),
                process -> new ObservedValues(new TreeSet<>(), new TreeSet<>()));
    }

    private void recordWithContext(int write) {
        List<Integer> seen = new ArrayList<>();
        for (int value : history.context(write)) {
            if (value != history.first(write)) seen.add(value);
        }
        recordWrite(write, seen);
        if (history.outcome(write) == OperationOutcome.INFO) mayBeReplaced.addAll(seen);
        else for (int value : seen) if (!wasRetried(value)) replaced.putIfAbsent(value, write);
    }

    /// Whether the value's write was sent more than once. Such a write may exist under two
    /// versions, and a later write may have seen only one of them.
    private boolean wasRetried(int value) {
        Integer writer = writers.get(value);
        return writer != null && history.wasRetried(writer);
    }

    /// Records a write without a context. It replaces what its process learned since its previous
    /// write; older values were replaced by that one. So each value is processed once.
    private void recordWithoutContext(int write) {
        ObservedValues mine = known(write);
        recordWrite(write, List.copyOf(mine.fresh));
        mine.old.addAll(mine.fresh);
        mine.fresh.clear();
        if (history.outcome(write) == OperationOutcome.INFO) {
            mayBeReplaced.addAll(mine.old);
            mine.old.clear();
        }
        if (history.first(write) != NIL) mine.fresh.add(history.first(write));
    }

    private void recordWrite(int write, List<Integer> seen) {
        if (history.first(write) == NIL) {
            deleted.addAll(seen);
        } else {
            writers.put(history.first(write), write);
            replaces.put(history.first(write), seen);
        }
    }

    /// For each value, the row of its write.
    Map<Integer, Integer> writers() {
        return writers;
    }

    /// The values whose absence or presence is explained: the present ones, those that they may
    /// have replaced, directly or through other values, and those that a deletion may have removed.
    Set<Integer> accountedFor(Set<Integer> there) {
        Set<Integer> explained = new TreeSet<>(there);
        explained.addAll(deleted);
        Deque<Integer> next = new ArrayDeque<>(explained);
        while (!next.isEmpty()) {
            for (int older : replaces.getOrDefault(next.remove(), List.of())) {
                if (explained.add(older)) next.add(older);
            }
        }
        return explained;
    }

    /// The acknowledged write that certainly replaced the value; negative for none.
    int replacedBy(int value) {
        return replaced.getOrDefault(value, -1);
    }

    /// Whether a write of unknown outcome may add or remove the value at any time.
    boolean isOpen(int value) {
        Integer writer = writers.get(value);
        boolean mayCome = writer != null && history.outcome(writer) == OperationOutcome.INFO;
        return mayCome || mayBeReplaced.contains(value);
    }
}
