package io.capstan.checker;

import io.capstan.checker.bank.BankChecker;
import io.capstan.checker.bank.BankRead;
import io.capstan.checker.bank.BankRules;
import io.capstan.checker.counter.CounterChecker;
import io.capstan.checker.counter.CounterGuarantee;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationHistory;
import io.capstan.checker.history.OperationWorkload;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.mutex.MutexChecker;
import io.capstan.checker.queue.QueueChecker;
import io.capstan.checker.queue.QueueGuarantee;
import io.capstan.checker.report.Anomaly;
import io.capstan.checker.report.AnomalyReport;
import io.capstan.checker.transaction.IsolationLevel;
import io.capstan.checker.transaction.RecordedTransactions;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks an [OperationHistory] with the checker of its workload. Each option applies to some
/// workloads.
///
/// @param level of transactions and `bank`
/// @param initial the value of an empty register besides nil, or the first value of a counter
public record OperationChecker(
        OperationWorkload workload,
        IsolationLevel level,
        BankRules bank,
        CounterGuarantee counter,
        QueueGuarantee queue,
        Value initial) {

    private interface KeyCheck {
        AnomalyReport check(List<RecordedOperation> operations) throws MalformedHistoryException;
    }

    /// The defaults, which are those of Elle and Jepsen.
    public static OperationChecker standard(OperationWorkload workload) {
        boolean testsSnapshots =
                workload == OperationWorkload.LONG_FORK || workload == OperationWorkload.BANK;
        return new OperationChecker(
                workload,
                testsSnapshots
                        ? IsolationLevel.SNAPSHOT_ISOLATION
                        : IsolationLevel.STRICT_SERIALIZABLE,
                new BankRules(OptionalLong.empty(), false),
                CounterGuarantee.BOUNDS,
                QueueGuarantee.AT_LEAST_ONCE,
                Value.nil());
    }

    public AnomalyReport check(OperationHistory history, CheckLimits limits)
            throws MalformedHistoryException {
        AnomalyReport report =
                switch (workload) {
                    case LIST_APPEND ->
                            new RecordedTransactions(history, initial)
                                    .checkListAppend(level, limits);
                    case RW_REGISTER ->
                            new RecordedTransactions(history, initial)
                                    .checkRwRegister(level, limits);
                    case LONG_FORK ->
                            new RecordedTransactions(history, initial).checkLongFork(level, limits);
                    case BANK ->
                            byKey(
                                    history,
                                    limits,
                                    part -> BankChecker.check(BankRead.among(part), bank, level));
                    case COUNTER ->
                            byKey(
                                    history,
                                    limits,
                                    part ->
                                            CounterChecker.check(
                                                    part,
                                                    initial
                                                                    instanceof
                                                                    Value.IntegerValue(long first)
                                                            ? first
                                                            : 0,
                                                    counter,
                                                    limits));
                    case QUEUE ->
                            byKey(history, limits, part -> QueueChecker.check(part, queue, limits));
                    case MUTEX -> byKey(history, limits, MutexChecker::check);
                };
        return history.operations().isEmpty()
                ? AnomalyReport.unknown(report.guarantee(), HistoryChecker.EMPTY)
                : report;
    }

    private static AnomalyReport byKey(OperationHistory history, CheckLimits limits, KeyCheck check)
            throws MalformedHistoryException {
        @Nullable AnomalyReport all = null;
        for (var part : history.byKey().entrySet()) {
            AnomalyReport report = naming(part.getKey(), check.check(part.getValue()));
            all = all == null ? report : all.plus(report);
            if (limits.cancellation().isRequested())
                return all.plus(
                        AnomalyReport.unknown(
                                all.guarantee(), "the time limit was reached; raise it"));
        }
        return all == null ? check.check(List.of()) : all;
    }

    private static AnomalyReport naming(Value key, AnomalyReport report) {
        if (key.isNil()) return report;
        Function<Anomaly, Anomaly> named = anomaly -> anomaly.with("The key is " + key + ".");
        return new AnomalyReport(
                report.guarantee(),
                report.violations().stream().map(named).toList(),
                report.allowed().stream().map(named).toList(),
                report.undecided().map(reason -> "key " + key + ": " + reason),
                report.figures());
    }
}
