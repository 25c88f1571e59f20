package io.capstan.verify.transaction;

import io.capstan.checker.OperationChecker;
import io.capstan.checker.bank.BankRules;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationHistoryBuilder;
import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.AnomalyReport;
import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.core.Invariant;
import io.capstan.recording.judge.RunVerdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Checks the history of a workload at an isolation level.
///
/// A level without real time would accept a lost commit, by ordering it after all reads. So lists
/// are checked a second time: the appends, and the reads that commits have checked, must be
/// strictly serializable. The final reads are among them.
public record TransactionCheck(TransactionWorkload workload, IsolationLevel level) {
    /// The fewest transactions that must commit during the faults, both of those that write and of
    /// those that only read: one for each second, and at least twenty.
    public static long requiredCommits(Duration duration) {
        return Math.max(20, duration.toSeconds());
    }

    public RunVerdict check(TransactionHistory history, CheckLimits limits) {
        RunVerdict whole = check(history.events(), level, limits);
        if (isBank() || !(whole instanceof RunVerdict.Valid)) return whole;
        RunVerdict ordered =
                check(history.appendsAndCurrentReads(), IsolationLevel.STRICT_SERIALIZABLE, limits);
        return ordered instanceof RunVerdict.Valid
                ? new RunVerdict.Valid(whole.sentence() + ", and commits respect real time")
                : ordered;
    }

    /// The options with which `capstan check` judges the whole history alike.
    public String checkOptions() {
        return "--workload "
                + workload.kind().label()
                + " --isolation "
                + level.label()
                + (isBank() ? " --total " + BankWorkload.TOTAL : "");
    }

    private boolean isBank() {
        return workload.kind() == OperationWorkload.BANK;
    }

    private RunVerdict check(
            List<HistoryEvent> events, IsolationLevel claimed, CheckLimits limits) {
        AnomalyReport report = report(events, claimed, limits);
        String allowed =
                report.allowed().isEmpty()
                        ? ""
                        : " (found, but allowed: " + String.join(", ", report.allowedNames()) + ")";
        return switch (report.verdict()) {
            case Verdict.Valid _ ->
                    new RunVerdict.Valid(
                            (isBank() ? "all reads show " : "all transactions satisfy ")
                                    + report.guarantee()
                                    + allowed);
            case Verdict.Unknown(String reason) -> new RunVerdict.Unknown(reason);
            case Verdict.Violated(var example) ->
                    new RunVerdict.Violated(
                            claimed.label(),
                            example.sentences(),
                            Optional.empty(),
                            report.violations().stream()
                                    .flatMap(anomaly -> anomaly.cycles().stream())
                                    .toList());
        };
    }

    private AnomalyReport report(
            List<HistoryEvent> events, IsolationLevel claimed, CheckLimits limits) {
        OperationChecker standard = OperationChecker.standard(workload.kind());
        OperationChecker checker =
                new OperationChecker(
                        workload.kind(),
                        claimed,
                        BankRules.ofTotal(BankWorkload.TOTAL),
                        standard.counter(),
                        standard.queue(),
                        standard.initial());
        OperationHistoryBuilder builder = new OperationHistoryBuilder(false);
        try {
            for (HistoryEvent event : events) builder.add(event);
            return checker.check(builder.build(), limits);
        } catch (MalformedHistoryException e) {
            throw Invariant.violation("the recorded history is malformed: %s", e.diagnosis());
        }
    }
}
