package io.capstan.checker.staleness;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Checks bounded staleness: measures the staleness of each read and compares the largest with the
/// bound. Each key takes one sort, and one binary search per read.
public final class StalenessChecker {
    private final History history;
    private final StalenessBound bound;
    private final CheckLimits limits;
    private final ReadsFrom origins;
    private long worstNanos;
    private int worstRead = -1;
    private int worstMissed = -1;
    private int unwrittenRead = -1;
    private int judged;
    private int unjudged;
    private int stale;

    private StalenessChecker(History history, StalenessBound bound, CheckLimits limits) {
        this.history = history;
        this.bound = bound;
        this.limits = limits;
        this.origins = ReadsFrom.of(history);
    }

    public static CheckReport check(History history, StalenessBound bound, CheckLimits limits) {
        StalenessChecker judge = new StalenessChecker(history, bound, limits);
        Verdict verdict = judge.check();
        return new CheckReport(
                verdict,
                "no read staler than " + StalenessBound.formatSeconds(bound.nanos()),
                judge.unwrittenRead >= 0
                        ? "returned a value that had not been written"
                        : "had a read staler than " + StalenessBound.formatSeconds(bound.nanos()),
                judge.figures());
    }

    /// Why the history cannot be checked: an operation has no time, or ends before it begins.
    public static Optional<String> invalidTimes(History history) {
        for (int row = 0; row < history.size(); row++) {
            boolean ended = history.outcome(row) == OperationOutcome.OK;
            boolean timed =
                    history.hasTime(history.invoked(row))
                            && (!ended || history.hasTime(history.completed(row)));
            if (ended && !timed) {
                return Optional.of(
                        "an operation has no :time ("
                                + new OperationFormatter(history).describeWithEvents(row)
                                + "); staleness is measured in nanoseconds on one clock");
            }
            if (ended && endsBeforeItBegins(history, row)) {
                return Optional.of(
                        "an operation ends at an earlier :time than it begins ("
                                + new OperationFormatter(history).describeWithEvents(row)
                                + "); all times must be of one clock");
            }
        }
        return Optional.empty();
    }

    private static boolean endsBeforeItBegins(History history, int row) {
        return history.time(history.completed(row)) < history.time(history.invoked(row));
    }

    private Verdict check() {
        Optional<String> untimed = invalidTimes(history);
        if (untimed.isPresent()) {
            return new Verdict.Unknown(untimed.get());
        }
        for (int[] rows : history.rowsByKey()) {
            if (limits.cancellation().isRequested()) {
                return new Verdict.Unknown("the time limit was reached; raise it");
            }
            check(rows);
        }
        if (unwrittenRead >= 0) {
            return violated(explainUnwritten(), List.of(unwrittenRead));
        }
        return worstNanos > bound.nanos()
                ? violated(explainStaleRead(), provingRows())
                : new Verdict.Valid();
    }

    private Verdict violated(String story, List<Integer> rows) {
        return new Verdict.Violated(CounterexampleBuilder.of(history, List.of(story), rows));
    }

    private void check(int[] rows) {
        boolean versioned = VersionOrder.areKnown(history, rows);
        boolean tells = versioned || bound.since() == StalenessBound.KnownSince.ACKNOWLEDGED;
        KnownVersions known = new KnownVersions(history, origins, rows, versioned, bound);
        for (int row : rows) {
            if (history.kind(row) != RegisterOperationKind.READ
                    || history.outcome(row) != OperationOutcome.OK) continue;
            if (tells) read(known, row, versioned && history.hasVersion(row));
            else unjudged++;
        }
    }

    private void read(KnownVersions known, int read, boolean told) {
        int origin = origins.of(read);
        if (origin == ReadsFrom.UNWRITTEN) {
            unwrittenRead = unwrittenRead < 0 ? read : unwrittenRead;
        } else if (origin == ReadsFrom.AMBIGUOUS && !told) {
            unjudged++;
        } else {
            judged++;
            measure(read, known.missed(read, origin));
        }
    }

    private void measure(int read, int missed) {
        if (missed < 0) {
            return;
        }
        long nanos = sinceKnown(read, missed) - bound.clockErrorNanos();
        stale += nanos > 0 ? 1 : 0;
        if (nanos > worstNanos) {
            worstNanos = nanos;
            worstRead = read;
            worstMissed = missed;
        }
    }

    private long sinceKnown(int read, int known) {
        return history.time(history.invoked(read)) - history.time(history.completed(known));
    }

    private String explainUnwritten() {
        OperationFormatter formatter = new OperationFormatter(history);
        return formatter.describeWithEvents(unwrittenRead)
                + ", but "
                + formatter.explainUnwritten(unwrittenRead)
                + ".";
    }

    private String explainStaleRead() {
        OperationFormatter formatter = new OperationFormatter(history);
        String known =
                switch (bound.since()) {
                    case ACKNOWLEDGED -> ", which is newer and had been acknowledged ";
                    case READ -> ", which is newer, and that read had ended ";
                };
        return formatter.describeWithEvents(worstRead)
                + ", although "
                + formatter.describeWithEvents(worstMissed)
                + known
                + StalenessBound.formatSeconds(sinceKnown(worstRead, worstMissed))
                + " before this read began"
                + excess()
                + ".";
    }

    private String excess() {
        if (bound.nanos() == 0 && bound.clockErrorNanos() == 0) return "";
        String allowance =
                bound.clockErrorNanos() == 0
                        ? ""
                        : " and an allowance of "
                                + StalenessBound.formatSeconds(bound.clockErrorNanos());
        return ": more than the bound of "
                + StalenessBound.formatSeconds(bound.nanos())
                + allowance;
    }

    private List<Integer> provingRows() {
        List<Integer> rows = new ArrayList<>(List.of(worstRead, worstMissed));
        if (origins.of(worstRead) >= 0) rows.add(origins.of(worstRead));
        return rows;
    }

    private List<ReportFigure> figures() {
        return List.of(
                ReportFigure.of("judged-reads", judged),
                ReportFigure.of("unjudged-reads", unjudged),
                ReportFigure.of("stale-reads", stale),
                ReportFigure.of("worst-staleness-nanos", worstNanos));
    }
}
