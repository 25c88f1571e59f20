package io.capstan.checker.linearizability;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;

/// Checks linearizability by its definition: tries every order. For a handful of operations on one
/// key.
final class BruteForceLinearizability {
    private final History history;
    private final boolean[] placed;

    private BruteForceLinearizability(History history) {
        this.history = history;
        this.placed = new boolean[history.size()];
    }

    static boolean linearizable(History history) {
        return new BruteForceLinearizability(history).search(history.initial());
    }

    private boolean search(int state) {
        boolean complete = true;
        for (int row = 0; row < placed.length; row++) {
            complete &= placed[row] || history.outcome(row) != OperationOutcome.OK;
        }
        if (complete) {
            return true;
        }
        for (int row = 0; row < placed.length; row++) {
            if (!placed[row] && mayComeNext(row) && fits(row, state)) {
                placed[row] = true;
                if (search(after(row, state))) {
                    return true;
                }
                placed[row] = false;
            }
        }
        return false;
    }

    private boolean mayComeNext(int row) {
        if (history.outcome(row) == OperationOutcome.FAIL) {
            return false;
        }
        for (int other = 0; other < placed.length; other++) {
            boolean before =
                    history.outcome(other) == OperationOutcome.OK
                            && history.completed(other) < history.invoked(row);
            if (before && !placed[other]) {
                return false;
            }
        }
        return true;
    }

    private boolean fits(int row, int state) {
        boolean unknownRead =
                history.kind(row) == RegisterOperationKind.READ
                        && history.outcome(row) == OperationOutcome.INFO;
        return unknownRead
                || history.kind(row) == RegisterOperationKind.WRITE
                || history.first(row) == state;
    }

    private int after(int row, int state) {
        return switch (history.kind(row)) {
            case READ -> state;
            case WRITE -> history.first(row);
            case CAS -> history.second(row);
        };
    }
}
