package io.capstan.checker.linearizability;

import io.capstan.checker.history.History;
import io.capstan.checker.history.RegisterOperationKind;
import java.util.Arrays;

/// Finds violations without a search: an operation observed a value that no operation can have set
/// in time.
///
/// An operation observed `v`. Consider all operations that set `v` and were invoked before the
/// observer completed; the initial value counts as set before everything. The observation is
/// impossible if there is none. It is also impossible if all of them had ended before some other
/// change was invoked, and that change had ended before the observer was invoked: after that change
/// the register holds another value, and nothing sets `v` again. Operations of unknown outcome
/// never end, so they may explain the value. If no violation is found, the history may still have
/// one. O(n log n).
final class FastViolationFinder {
    private static final int NONE = -1;

    /// The completion of the imaginary write of the initial value.
    private static final int BEFORE_ALL = -1;

    private final KeyHistory history;

    /// The operations that change the register, by invocation; for each, the earliest completion
    /// among it and all later ones.
    private final int[] changeCall;

    private final int[] earliestFrom;

    /// For each value, the start of its producers in the next two columns.
    private final int[] begin;

    private final int[] producerCall;

    /// The latest completion among the value's producers up to this one.
    private final int[] latestUpTo;

    private FastViolationFinder(KeyHistory history) {
        this.history = history;
        int n = history.size();
        begin = new int[history.valueCount + 1];
        int changes = 0;
        for (int i = 0; i < n; i++) {
            if (changes(i)) {
                begin[history.second[i] + 1]++;
                changes++;
            }
        }
        for (int v = 0; v < history.valueCount; v++) {
            begin[v + 1] += begin[v];
        }
        changeCall = new int[changes];
        earliestFrom = new int[changes];
        producerCall = new int[changes];
        latestUpTo = new int[changes];
        indexChanges();
    }

    /// An operation whose observation is impossible, or -1 if none was found.
    static int find(KeyHistory history) {
        return new FastViolationFinder(history).find();
    }

    private boolean changes(int i) {
        return history.kind[i] != RegisterOperationKind.READ && !changesNothing(i);
    }

    private boolean changesNothing(int i) {
        return history.kind[i] == RegisterOperationKind.CAS
                && history.first[i] == history.second[i];
    }

    private void indexChanges() {
        int[] end = Arrays.copyOf(begin, history.valueCount);
        int k = 0;
        for (int i = 0; i < history.size(); i++) {
            if (!changes(i)) {
                continue;
            }
            changeCall[k] = history.call[i];
            earliestFrom[k++] = history.ret[i];
            int value = history.second[i];
            int at = end[value]++;
            producerCall[at] = history.call[i];
            int before = at == begin[value] ? BEFORE_ALL : latestUpTo[at - 1];
            latestUpTo[at] = Math.max(before, history.ret[i]);
        }
        for (int i = earliestFrom.length - 2; i >= 0; i--) {
            earliestFrom[i] = Math.min(earliestFrom[i], earliestFrom[i + 1]);
        }
    }

    private int find() {
        int earliest = NONE;
        for (int i = 0; i < history.size(); i++) {
            boolean observer =
                    history.kind[i] != RegisterOperationKind.WRITE && !history.crashed(i);
            boolean sooner = earliest == NONE || history.ret[i] < history.ret[earliest];
            if (observer && sooner && isImpossible(i)) {
                earliest = i;
            }
        }
        return earliest;
    }

    private boolean isImpossible(int i) {
        int value = history.first[i];
        int producers = before(producerCall, begin[value], begin[value + 1], history.ret[i]);
        if (producers == begin[value] && value != history.initial) {
            return true;
        }
        int settled = producers == begin[value] ? BEFORE_ALL : latestUpTo[producers - 1];
        if (settled == History.NEVER) {
            return false;
        }
        int later = before(changeCall, 0, changeCall.length, settled + 1);
        return later < changeCall.length && earliestFrom[later] < history.call[i];
    }

    /// The first index in an ascending range whose number is not less than the given event.
    private static int before(int[] rising, int from, int to, int moment) {
        int at = Arrays.binarySearch(rising, from, to, moment);
        return at < 0 ? -at - 1 : at;
    }
}
