package io.capstan.checker.convergence;

import io.capstan.checker.convergence.FinalStateCheck.Violation;
import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.VersionOrder;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Checks that all replicas converged: the final reads of each key agree, and no acknowledged write
/// is lost.
public final class ConvergenceChecker {
    private static final int NO_WRITE = -1;

    private final History history;
    private final OptionalLong clockErrorNanos;
    private final ReadsFrom origins;
    private final VersionOrder versions;
    private final FinalStateCheck finalState;
    private final OperationFormatter formatter;

    private ConvergenceChecker(History history, OptionalLong clockErrorNanos, CheckLimits limits) {
        this.history = history;
        this.clockErrorNanos = clockErrorNanos;
        this.origins = ReadsFrom.of(history);
        this.versions = new VersionOrder(history, origins);
        this.finalState = new FinalStateCheck(history, limits);
        this.formatter = new OperationFormatter(history);
    }

    /// Orders writes by their versions if the history has them.
    ///
    /// @param clockErrorNanos the largest difference between the clocks that order the writes; if
    ///   present and events have times, a value that was certainly overwritten must not remain
    public static CheckReport check(
            History history, OptionalLong clockErrorNanos, CheckLimits limits) {
        return new ConvergenceChecker(history, clockErrorNanos, limits).check();
    }

    private CheckReport check() {
        return finalState.run(this::checkKey, this::report);
    }

    private CheckReport report(Verdict verdict, String action) {
        return new CheckReport(
                verdict,
                "converged",
                action,
                List.of(finalState.keysWithFinalReads(), finalState.keysWithoutFinalReads()));
    }

    private Optional<Violation> checkKey(int[] rows, List<Integer> reads) {
        boolean versioned = VersionOrder.areKnown(history, rows);
        int newest = newest(rows, versioned);
        for (int read : reads) {
            Optional<Violation> fault =
                    checkRead(read, newest, versioned)
                            .or(() -> findDisagreement(reads.getFirst(), read, rows));
            if (fault.isPresent()) {
                return fault;
            }
        }
        return Optional.empty();
    }

    /// The acknowledged write with the largest version or, without versions, the one that began
    /// last; [#NO_WRITE] if no write was acknowledged.
    private int newest(int[] rows, boolean versioned) {
        int newest = NO_WRITE;
        for (int row : rows) {
            if (history.kind(row) == RegisterOperationKind.READ
                    || history.outcome(row) != OperationOutcome.OK) continue;
            boolean older = newest != NO_WRITE && versioned && !versions.isOlder(newest, row);
            if (!older) newest = row;
        }
        return newest;
    }

    /// The violation that a single final read shows, if any.
    private Optional<Violation> checkRead(int read, int newest, boolean versioned) {
        if (origins.of(read) == ReadsFrom.UNWRITTEN) {
            String story =
                    formatter.describeWithEvents(read)
                            + ", but "
                            + formatter.explainUnwritten(read)
                            + ".";
            return Optional.of(
                    new Violation(
                            "returned a value that had not been written", story, List.of(read)));
        }
        return newest != NO_WRITE && isLost(newest, read, versioned)
                ? Optional.of(lost(newest, read))
                : Optional.empty();
    }

    /// Whether the value of a final read proves that this acknowledged write was lost.
    private boolean isLost(int write, int read, boolean versioned) {
        int origin = origins.of(read);
        if (origin == ReadsFrom.INITIAL) {
            return true;
        }
        if (versioned) {
            return history.hasVersion(read) && versions.isOlder(read, write);
        }
        return origin >= 0 && isOverwritten(origin, write);
    }

    private boolean isOverwritten(int origin, int by) {
        if (clockErrorNanos.isEmpty()) {
            return false;
        }
        int ended = origins.effectiveBy(origin);
        int began = history.invoked(by);
        return history.hasTime(ended)
                && history.hasTime(began)
                && history.time(began) - history.time(ended) > clockErrorNanos.getAsLong();
    }

    private Violation lost(int write, int read) {
        String story =
                formatter.describeWithEvents(read)
                        + " at the end, although "
                        + formatter.describeWithEvents(write)
                        + ", which is newer and was acknowledged: that write was lost.";
        return new Violation("lost an acknowledged write", story, List.of(write, read));
    }

    private Optional<Violation> findDisagreement(int read, int other, int[] rows) {
        if (history.first(read) == history.first(other)) {
            return Optional.empty();
        }
        if (!finalState.areReadsMarked()
                && (isFromUnknownWrite(read, rows) || isFromUnknownWrite(other, rows))) {
            finalState.markUnknown(
                    formatter.subject(read)
                            + ": a write of unknown outcome may have taken effect between the last"
                            + " reads; mark the final reads with :final? true");
            return Optional.empty();
        }
        return Optional.of(finalState.disagreement(read, other));
    }

    /// Whether a write of unknown outcome may have written the value that the read found.
    private boolean isFromUnknownWrite(int read, int[] rows) {
        for (int row : rows) {
            boolean open =
                    history.kind(row) != RegisterOperationKind.READ
                            && history.outcome(row) == OperationOutcome.INFO;
            if (open && history.first(row) == history.first(read)) {
                return true;
            }
        }
        return false;
    }
}
