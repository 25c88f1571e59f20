package io.capstan.checker.convergence;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The reads that show the final state of a history.
final class FinalReads {
    private final History history;
    private final boolean marked;

    private FinalReads(History history, boolean marked) {
        this.history = history;
        this.marked = marked;
    }

    static FinalReads of(History history) {
        boolean marked = false;
        for (int row = 0; row < history.size(); row++) {
            marked |= history.isFinalRead(row) && isRead(history, row);
        }
        return new FinalReads(history, marked);
    }

    private static boolean isRead(History history, int row) {
        return history.kind(row) == RegisterOperationKind.READ
                && history.outcome(row) == OperationOutcome.OK;
    }

    /// Whether the history marks its final reads.
    boolean areMarked() {
        return marked;
    }

    /// The final reads of one key, given its rows.
    List<Integer> of(int[] rows) {
        return marked ? marked(rows) : latest(rows);
    }

    private List<Integer> marked(int[] rows) {
        List<Integer> reads = new ArrayList<>();
        for (int row : rows) {
            if (history.isFinalRead(row) && isRead(history, row)) reads.add(row);
        }
        return reads;
    }

    private List<Integer> latest(int[] rows) {
        int settled = lastWriteEvent(rows);
        Map<Integer, Integer> byProcess = new TreeMap<>();
        for (int row : rows) {
            if (isRead(history, row) && history.invoked(row) > settled) {
                byProcess.put(history.process(row), row);
            }
        }
        return List.copyOf(byProcess.values());
    }

    /// The last event at which a write begins, or ends with a known outcome.
    private int lastWriteEvent(int[] rows) {
        int settled = -1;
        for (int row : rows) {
            if (history.kind(row) == RegisterOperationKind.READ) continue;
            boolean ended = history.completed(row) != History.NEVER;
            settled = Math.max(settled, ended ? history.completed(row) : history.invoked(row));
        }
        return settled;
    }
}
