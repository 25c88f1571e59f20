package io.capstan.console.lab;

import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.recording.operation.ClientOperation;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The recent answers that one client of the lab got. Thread-safe.
final class RecentAnswers {
    /// Older answers are dropped.
    static final long WINDOW_MILLIS = 30_000;

    /// How an operation ended. A stale read missed a write that was acknowledged before it began.
    enum Kind {
        OK,
        STALE,
        REFUSED,
        UNKNOWN
    }

    /// `answers`: start and end in milliseconds, kind, and whether it wrote; lists keep events
    /// small. `behindMillis`: the staleness of the stalest key when it was last read. `error`: why
    /// the last operation failed; empty if it succeeded.
    record View(String node, List<List<Object>> answers, long behindMillis, String error) {}

    private record Answer(long startMillis, long endMillis, Kind kind, boolean write) {}

    private final String node;
    private final ArrayDeque<Answer> answers = new ArrayDeque<>();
    private final Map<String, Long> stalenessByOwner = new TreeMap<>();
    private String error = "";

    RecentAnswers(String node) {
        this.node = node;
    }

    synchronized void add(
            ClientOperation operation, String owner, long stalenessNanos, NodeOutcome outcome) {
        Kind kind =
                switch (operation.result()) {
                    case OK, MISMATCH -> stalenessNanos > 0 ? Kind.STALE : Kind.OK;
                    case REFUSED -> Kind.REFUSED;
                    case UNKNOWN, PENDING -> Kind.UNKNOWN;
                };
        error =
                switch (outcome) {
                    case Outcome.Done _, Outcome.Redirected _ -> "";
                    case Refusal refused -> refused.message();
                    case Outcome.Unknown unknown -> unknown.reason();
                };
        // That a new round's key has no value yet does not show that the node has caught up.
        if (stalenessNanos > 0 || operation.readValue().isPresent())
            stalenessByOwner.put(owner, Math.ceilDiv(stalenessNanos, 1_000_000));
        long endMillis = operation.completedNanos() / 1_000_000;
        answers.add(
                new Answer(
                        operation.invokedNanos() / 1_000_000,
                        endMillis,
                        kind,
                        !operation.isRead()));
        while (answers.getFirst().endMillis() < endMillis - WINDOW_MILLIS) answers.removeFirst();
    }

    synchronized void couldNotStart(String reason) {
        error = reason;
    }

    synchronized View view() {
        return new View(
                node,
                answers.stream()
                        .map(each ->
                                List.<Object>of(
                                        each.startMillis(),
                                        each.endMillis(),
                                        each.kind(),
                                        each.write()))
                        .toList(),
                stalenessByOwner.values().stream().max(Long::compare).orElse(0L),
                error);
    }
}
