package io.capstan.checker.convergence;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.report.CounterexampleBuilder;
import io.capstan.checker.report.ReportFigure;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Checks the [FinalReads] of a history key by key, up to the first violation. The caller's
/// [KeyCheck] decides which final values are right.
public final class FinalStateCheck {
    /// A key with wrong final values, and the rows that show it.
    public record Violation(String summary, String explanation, List<Integer> rows) {}

    /// Checks one key, given its rows and its final reads, of which there is at least one.
    public interface KeyCheck {
        Optional<Violation> check(int[] rows, List<Integer> reads);
    }

    private final History history;
    private final CheckLimits limits;
    private final FinalReads finals;
    private int judged;
    private int unread;
    private @Nullable String unknown;

    public FinalStateCheck(History history, CheckLimits limits) {
        this.history = history;
        this.limits = limits;
        this.finals = FinalReads.of(history);
    }

    /// Passes the verdict to `report`, with the summary of the violation or an empty string.
    public CheckReport run(KeyCheck key, BiFunction<Verdict, String, CheckReport> report) {
        for (int[] rows : history.rowsByKey()) {
            if (limits.cancellation().isRequested()) {
                unknown = "the time limit was reached; raise it";
                break;
            }
            Optional<Violation> fault = check(key, rows);
            if (fault.isPresent()) {
                return report.apply(violated(fault.get()), fault.get().summary());
            }
        }
        if (judged == 0 && history.size() > 0 && unknown == null) {
            unknown = "no key has a read marked :final? true, or one that began after all writes";
        }
        return report.apply(
                unknown == null ? new Verdict.Valid() : new Verdict.Unknown(unknown), "");
    }

    private Optional<Violation> check(KeyCheck key, int[] rows) {
        List<Integer> reads = finals.of(rows);
        if (reads.isEmpty()) {
            unread++;
            return Optional.empty();
        }
        judged++;
        return key.check(rows, reads);
    }

    private Verdict violated(Violation fault) {
        return new Verdict.Violated(
                CounterexampleBuilder.of(history, List.of(fault.explanation()), fault.rows()));
    }

    /// Whether the history marks its final reads.
    public boolean areReadsMarked() {
        return finals.areMarked();
    }

    /// Makes the verdict unknown, unless a violation is found.
    public void markUnknown(String reason) {
        unknown = reason;
    }

    /// Two final reads of a key have found different values.
    public Violation disagreement(int read, int other) {
        OperationFormatter formatter = new OperationFormatter(history);
        String story =
                formatter.describeWithEvents(other)
                        + " at the end, but "
                        + formatter.describeWithEvents(read)
                        + ": the replicas do not agree.";
        return new Violation("did not converge", story, List.of(read, other));
    }

    public ReportFigure keysWithFinalReads() {
        return ReportFigure.of("keys-with-final-reads", judged);
    }

    ReportFigure keysWithoutFinalReads() {
        return ReportFigure.of("keys-without-final-reads", unread);
    }
}
