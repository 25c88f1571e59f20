package io.capstan.checker.mutex;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.report.Anomaly;
import io.capstan.checker.report.AnomalyReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// Checks that acquisitions and releases of a lock alternate in some order that agrees with real
/// time. As in Knossos, the lock is free at first, is not reentrant, and any process may release
/// it.
///
/// No search is needed. Each operation takes effect as late as possible: at its completion, or when
/// one of the other kind needs it, which then takes the open one that completes first. No other
/// order leaves more choices for the rest of the history.
public final class MutexChecker {
    /// Operations shown of the order before a violation; of more, the last.
    private static final int MAX_SHOWN = 4;

    private final Comparator<RecordedOperation> byCompletion =
            Comparator.<RecordedOperation>comparingLong(o -> o.span().completed())
                    .thenComparingLong(o -> o.span().invoked());
    private final NavigableSet<RecordedOperation> openAcquisitions = new TreeSet<>(byCompletion);
    private final NavigableSet<RecordedOperation> openReleases = new TreeSet<>(byCompletion);
    private final List<RecordedOperation> order = new ArrayList<>();

    private MutexChecker() {}

    public static AnomalyReport check(List<RecordedOperation> history)
            throws MalformedHistoryException {
        for (RecordedOperation operation : history) {
            if (!acquires(operation)
                    && !List.of("release", "unlock").contains(operation.function())) {
                throw operation.unknownFunction("mutex", ":acquire and :release");
            }
        }
        List<RecordedOperation> possible =
                history.stream().filter(o -> !o.span().isFailed()).toList();
        return new AnomalyReport(
                "linearizable",
                new MutexChecker().violation(possible).stream().toList(),
                List.of(),
                Optional.empty(),
                List.of());
    }

    private static boolean acquires(RecordedOperation operation) {
        return operation.function().equals("acquire") || operation.function().equals("lock");
    }

    private Optional<Anomaly> violation(List<RecordedOperation> operations) {
        Deque<RecordedOperation> future = new ArrayDeque<>(operations);
        for (RecordedOperation due :
                operations.stream().filter(o -> o.span().isOk()).sorted(byCompletion).toList()) {
            while (!future.isEmpty() && !due.span().precedes(future.getFirst().span())) {
                RecordedOperation begun = future.removeFirst();
                open(acquires(begun)).add(begun);
            }
            if (!open(acquires(due)).remove(due)) continue;
            if (acquires(due) == isHeld()) {
                RecordedOperation needed = open(!acquires(due)).pollFirst();
                if (needed == null) return Optional.of(explain(due));
                order.add(needed);
            }
            order.add(due);
        }
        return Optional.empty();
    }

    private NavigableSet<RecordedOperation> open(boolean acquisitions) {
        return acquisitions ? openAcquisitions : openReleases;
    }

    private boolean isHeld() {
        return order.size() % 2 == 1;
    }

    private Anomaly explain(RecordedOperation due) {
        String state =
                (isHeld() ? "held" : "free")
                        + (order.isEmpty() ? "" : " after " + order.getLast().describeWithEvents());
        List<RecordedOperation> involved =
                new ArrayList<>(order.subList(Math.max(0, order.size() - MAX_SHOWN), order.size()));
        involved.add(due);
        int pairs = order.size() / 2;
        return Anomaly.of(
                isHeld() ? "already-held" : "not-held",
                List.of(
                        due.describeWithEvents() + " succeeded, but the lock was " + state + ".",
                        "No "
                                + (isHeld() ? "release" : "acquisition")
                                + " can come before it: "
                                + (pairs == 0
                                        ? "none had begun."
                                        : "every order needs the "
                                                + pairs
                                                + " that had begun for earlier operations.")),
                involved);
    }
}
