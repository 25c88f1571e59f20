package io.capstan.checker.linearizability;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import java.util.Arrays;

/// The operations of one key that matter for linearizability, by invocation.
///
/// It leaves out failed operations, reads of unknown outcome, and operations of unknown outcome
/// that cannot matter (see [CrashedOperationPruning]). Values are renumbered from 0 for this key.
///
/// Invariants: `call` ascends; `ret[i] > call[i]`, and is [History#NEVER] if the outcome is
/// unknown.
final class KeyHistory {
    final RegisterOperationKind[] kind;
    final int[] first;
    final int[] second;
    final int[] call;
    final int[] ret;
    final int initial;
    final int valueCount;

    /// For each value of this key, its number in the whole history.
    final int[] global;

    /// The event after which the register held `initial`; -1 for the beginning of the history.
    final int since;

    /// For each operation, its row in the whole history.
    final int[] row;

    private KeyHistory(
            RegisterOperationKind[] kind,
            int[] first,
            int[] second,
            int[] call,
            int[] ret,
            int[] row,
            int initial,
            int[] global,
            int since) {
        this.kind = kind;
        this.first = first;
        this.second = second;
        this.call = call;
        this.ret = ret;
        this.row = row;
        this.initial = initial;
        this.valueCount = global.length;
        this.global = global;
        this.since = since;
    }

    /// The operations in the given rows of a history.
    static KeyHistory of(History history, int[] rows) {
        int[] kept = new int[rows.length];
        int n = 0;
        for (int row : rows) {
            if (constrains(history, row)) {
                kept[n++] = row;
            }
        }
        return CrashedOperationPruning.withoutIrrelevantCrashes(
                gather(history, Arrays.copyOf(kept, n)));
    }

    static boolean constrains(History history, int row) {
        return switch (history.outcome(row)) {
            case OK -> true;
            case FAIL -> false;
            case INFO -> history.kind(row) != RegisterOperationKind.READ;
        };
    }

    private static KeyHistory gather(History history, int[] rows) {
        int n = rows.length;
        RegisterOperationKind[] kind = new RegisterOperationKind[n];
        int[] first = new int[n];
        int[] second = new int[n];
        int[] call = new int[n];
        int[] ret = new int[n];
        for (int i = 0; i < n; i++) {
            int row = rows[i];
            kind[i] = history.kind(row);
            first[i] = history.first(row);
            second[i] =
                    kind[i] == RegisterOperationKind.CAS ? history.second(row) : history.first(row);
            call[i] = history.invoked(row);
            ret[i] =
                    history.outcome(row) == OperationOutcome.OK
                            ? history.completed(row)
                            : History.NEVER;
        }
        return renumbered(kind, first, second, call, ret, rows, history.initial());
    }

    /// `second` is the value that an operation leaves in the register; for reads and writes it
    /// equals `first`.
    private static KeyHistory renumbered(
            RegisterOperationKind[] kind,
            int[] first,
            int[] second,
            int[] call,
            int[] ret,
            int[] row,
            int initial) {
        int n = kind.length;
        int[] all = Arrays.copyOf(first, 2 * n + 1);
        System.arraycopy(second, 0, all, n, n);
        all[2 * n] = initial;
        int[] distinct = Arrays.stream(all).sorted().distinct().toArray();
        for (int i = 0; i < n; i++) {
            first[i] = Arrays.binarySearch(distinct, first[i]);
            second[i] = Arrays.binarySearch(distinct, second[i]);
        }
        int start = Arrays.binarySearch(distinct, initial);
        return new KeyHistory(kind, first, second, call, ret, row, start, distinct, -1);
    }

    /// The history as known at a given event: the operations invoked until then. Open operations
    /// have an unknown outcome.
    KeyHistory upTo(int moment) {
        int[] kept = new int[size()];
        int n = 0;
        for (int i = 0; i < size(); i++) {
            boolean underWay = ret[i] > moment;
            if (call[i] < moment && !(underWay && kind[i] == RegisterOperationKind.READ)) {
                kept[n++] = i;
            }
        }
        KeyHistory part = only(Arrays.copyOf(kept, n));
        for (int i = 0; i < n; i++) {
            part.ret[i] = part.ret[i] > moment ? History.NEVER : part.ret[i];
        }
        return part;
    }

    /// The operations invoked after an event at which the register held a known value, and those
    /// that crashed before it.
    KeyHistory from(int moment, int held) {
        int[] kept = new int[size()];
        int n = 0;
        for (int i = 0; i < size(); i++) {
            if (call[i] > moment || crashed(i)) {
                kept[n++] = i;
            }
        }
        KeyHistory part = only(Arrays.copyOf(kept, n));
        return new KeyHistory(
                part.kind,
                part.first,
                part.second,
                part.call,
                part.ret,
                part.row,
                held,
                global,
                moment);
    }

    /// The operations at these indices, which must ascend.
    KeyHistory only(int[] indices) {
        int n = indices.length;
        RegisterOperationKind[] someKinds = new RegisterOperationKind[n];
        int[][] columns = new int[5][n];
        for (int i = 0; i < n; i++) {
            int from = indices[i];
            someKinds[i] = kind[from];
            columns[0][i] = first[from];
            columns[1][i] = second[from];
            columns[2][i] = call[from];
            columns[3][i] = ret[from];
            columns[4][i] = row[from];
        }
        return new KeyHistory(
                someKinds,
                columns[0],
                columns[1],
                columns[2],
                columns[3],
                columns[4],
                initial,
                global,
                since);
    }

    int size() {
        return kind.length;
    }

    /// Whether the outcome is unknown, so that the operation may take effect at any later time.
    boolean crashed(int i) {
        return ret[i] == History.NEVER;
    }

    /// Whether the operation changes the register to `value`.
    boolean produces(int i, int value) {
        return second[i] == value && !observes(i, value);
    }

    /// Whether the operation can only take effect on a register that holds `value`.
    boolean observes(int i, int value) {
        return kind[i] != RegisterOperationKind.WRITE && first[i] == value;
    }

    /// Invocations and completions in order, encoded as `operation * 2`, plus one for a completion.
    int[] events() {
        long[] keyed = new long[2 * size()];
        int n = 0;
        for (int i = 0; i < size(); i++) {
            keyed[n++] = ((long) call[i] << Integer.SIZE) | (2L * i);
            if (!crashed(i)) {
                keyed[n++] = ((long) ret[i] << Integer.SIZE) | (2L * i + 1);
            }
        }
        Arrays.sort(keyed, 0, n);
        int[] events = new int[n];
        for (int i = 0; i < n; i++) {
            events[i] = (int) keyed[i];
        }
        return events;
    }

    /// For each value, the last event at which an operation may observe it; -1 for none.
    int[] lastObserved() {
        int[] last = new int[valueCount];
        Arrays.fill(last, -1);
        for (int i = 0; i < size(); i++) {
            if (kind[i] != RegisterOperationKind.WRITE) {
                last[first[i]] = Math.max(last[first[i]], ret[i]);
            }
        }
        return last;
    }
}
