package io.capstan.checker.session;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.history.VersionOrder;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.report.CounterexampleBuilder;
import io.capstan.checker.report.ReportFigure;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks the session guarantees of a whole history, key by key. If there are several violations,
/// it reports the one whose operation was invoked first.
public final class SessionChecker {
    private final History history;
    private final EnumSet<SessionGuarantee> guarantees;
    private final CheckLimits limits;
    private final ReadsFrom origins;
    private @Nullable SessionViolation first;
    private @Nullable String unknown;
    private int versionedKeys;
    private int unjudged;

    private SessionChecker(
            History history, EnumSet<SessionGuarantee> guarantees, CheckLimits limits) {
        this.history = history;
        this.guarantees = guarantees;
        this.limits = limits;
        this.origins = ReadsFrom.of(history);
    }

    /// Checks all four guarantees.
    public static CheckReport check(History history, CheckLimits limits) {
        return check(history, EnumSet.allOf(SessionGuarantee.class), limits);
    }

    public static CheckReport check(
            History history, EnumSet<SessionGuarantee> guarantees, CheckLimits limits) {
        return new SessionChecker(history, guarantees.clone(), limits).check();
    }

    private CheckReport check() {
        for (int[] rows : history.rowsByKey()) {
            if (limits.cancellation().isRequested()) {
                unknown = "the time limit was reached; raise it";
                break;
            }
            check(rows).ifPresent(this::keepFirst);
        }
        String claim =
                guarantees.stream()
                        .map(SessionGuarantee::description)
                        .collect(Collectors.joining(", "));
        return new CheckReport(verdict(), claim, first == null ? "" : first.summary(), figures());
    }

    private void keepFirst(SessionViolation violation) {
        if (first == null || violation.at() < first.at()) first = violation;
    }

    private Optional<SessionViolation> check(int[] rows) {
        Optional<SessionViolation> unwritten = findUnwrittenRead(rows);
        if (unwritten.isPresent()) {
            return unwritten;
        }
        boolean versioned = VersionOrder.areKnown(history, rows);
        countUnjudged(rows, versioned);
        if (versioned) {
            versionedKeys++;
            return VersionedSessionChecker.check(history, origins, rows, guarantees);
        }
        UnversionedKeyChecker.KeyResult answer =
                UnversionedKeyChecker.check(history, origins, rows, guarantees);
        if (answer.truncated()) {
            unknown =
                    "a key needs more than "
                            + UnversionedKeyChecker.MAX_EDGES
                            + " order constraints";
        }
        return answer.violation();
    }

    private void countUnjudged(int[] rows, boolean versioned) {
        for (int row : rows) {
            boolean read =
                    history.kind(row) == RegisterOperationKind.READ
                            && history.outcome(row) == OperationOutcome.OK;
            boolean told = versioned && history.hasVersion(row);
            if (read && !told && origins.of(row) == ReadsFrom.AMBIGUOUS) unjudged++;
        }
    }

    /// A read of a value that had not been written is a violation, whatever guarantees are checked.
    private Optional<SessionViolation> findUnwrittenRead(int[] rows) {
        for (int row : rows) {
            if (origins.of(row) == ReadsFrom.UNWRITTEN) {
                OperationFormatter formatter = new OperationFormatter(history);
                String story =
                        formatter.describeWithEvents(row)
                                + ", but "
                                + formatter.explainUnwritten(row)
                                + ".";
                return Optional.of(
                        new SessionViolation(
                                "returned a value that had not been written",
                                row,
                                List.of(story),
                                List.of(row)));
            }
        }
        return Optional.empty();
    }

    private Verdict verdict() {
        if (first != null) {
            return new Verdict.Violated(
                    CounterexampleBuilder.of(history, first.explanation(), first.rows()));
        }
        return unknown == null ? new Verdict.Valid() : new Verdict.Unknown(unknown);
    }

    private List<ReportFigure> figures() {
        return List.of(
                ReportFigure.of("sessions", history.processCount()),
                ReportFigure.of("keys-with-versions", versionedKeys),
                ReportFigure.of("unjudged-reads", unjudged));
    }
}
