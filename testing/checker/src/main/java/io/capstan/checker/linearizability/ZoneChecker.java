package io.capstan.checker.linearizability;

import io.capstan.checker.history.RegisterOperationKind;
import java.util.Arrays;
import java.util.Comparator;

/// Checks histories of reads and writes in which every value is written at most once.
///
/// A write and the reads of its value form a cluster: in any valid order they are adjacent, with
/// the write first. The zone of a cluster lies between the earliest completion and the latest
/// invocation of its members. If the earliest completion comes first, the register held the value
/// during the whole zone (a forward zone); otherwise all members overlap and any point of the zone
/// is possible (a backward zone). The history is linearizable if and only if no read completes
/// before its write is invoked, no two forward zones overlap, and no backward zone lies within a
/// forward zone (Gibbons & Korach, "Testing shared memories", 1997). O(n log n).
///
/// The initial value counts as a write that completed before everything. A write of unknown outcome
/// that no operation read never happened; one that was read has no completion of its own.
final class ZoneChecker {
    /// The completion of the imaginary write of the initial value.
    private static final int BEFORE_ALL = -1;

    private static final int NONE = -1;

    private final KeyHistory history;
    private final int[] writeCall;
    private final int[] earliestReturn;
    private final int[] latestCall;

    private ZoneChecker(KeyHistory history) {
        this.history = history;
        writeCall = new int[history.valueCount];
        earliestReturn = new int[history.valueCount];
        latestCall = new int[history.valueCount];
    }

    /// Whether this algorithm can decide the history.
    static boolean canCheck(KeyHistory history) {
        boolean[] written = new boolean[history.valueCount];
        written[history.initial] = true;
        for (int i = 0; i < history.size(); i++) {
            switch (history.kind[i]) {
                case READ -> {}
                case CAS -> {
                    return false;
                }
                case WRITE -> {
                    if (written[history.first[i]]) {
                        return false;
                    }
                    written[history.first[i]] = true;
                }
            }
        }
        return true;
    }

    static SearchResult check(KeyHistory history) {
        return new ZoneChecker(history).check();
    }

    private SearchResult check() {
        measure();
        return readsFollowWrites() && zonesAreApart()
                ? new SearchResult.Linearizable()
                : new SearchResult.NotLinearizable(SearchResult.NotLinearizable.UNKNOWN_OPERATION);
    }

    private void measure() {
        Arrays.fill(writeCall, Integer.MAX_VALUE);
        Arrays.fill(earliestReturn, Integer.MAX_VALUE);
        Arrays.fill(latestCall, NONE);
        writeCall[history.initial] = BEFORE_ALL;
        earliestReturn[history.initial] = BEFORE_ALL;
        for (int i = 0; i < history.size(); i++) {
            int value = history.first[i];
            if (history.kind[i] == RegisterOperationKind.WRITE) {
                writeCall[value] = history.call[i];
            }
            earliestReturn[value] = Math.min(earliestReturn[value], history.ret[i]);
            latestCall[value] = Math.max(latestCall[value], history.call[i]);
        }
    }

    /// A value without a write has its invocation at infinity, so this also finds values that were
    /// never written.
    private boolean readsFollowWrites() {
        for (int i = 0; i < history.size(); i++) {
            if (history.kind[i] == RegisterOperationKind.READ
                    && history.ret[i] < writeCall[history.first[i]]) {
                return false;
            }
        }
        return true;
    }

    private boolean zonesAreApart() {
        Integer[] values = new Integer[history.valueCount];
        int n = 0;
        for (int value = 0; value < values.length; value++) {
            if (latestCall[value] != NONE) {
                values[n++] = value;
            }
        }
        Integer[] present = Arrays.copyOf(values, n);
        Arrays.sort(present, Comparator.comparingInt(this::start).thenComparingInt(v -> v));
        int forwardEnd = BEFORE_ALL;
        for (int value : present) {
            boolean forward = isForward(value);
            int end = forward ? latestCall[value] : earliestReturn[value];
            if (forward ? start(value) < forwardEnd : end < forwardEnd) {
                return false;
            }
            forwardEnd = forward ? end : forwardEnd;
        }
        return true;
    }

    private boolean isForward(int value) {
        return earliestReturn[value] < latestCall[value];
    }

    private int start(int value) {
        return Math.min(earliestReturn[value], latestCall[value]);
    }
}
