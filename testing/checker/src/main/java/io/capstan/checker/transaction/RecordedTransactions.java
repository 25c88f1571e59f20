package io.capstan.checker.transaction;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationHistory;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.report.AnomalyReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The transactions of a history file. What makes them impossible to check is refused with its
/// line.
public final class RecordedTransactions {
    private final List<RecordedOperation> operations;
    private final List<Transaction> transactions = new ArrayList<>();

    /// @param initial the value that stands for an empty key, besides nil
    public RecordedTransactions(OperationHistory history, Value initial)
            throws MalformedHistoryException {
        this.operations = history.operations();
        for (RecordedOperation operation : operations)
            transactions.add(new TransactionParser(operation, initial).parse());
    }

    public AnomalyReport checkListAppend(IsolationLevel level, CheckLimits limits)
            throws MalformedHistoryException {
        return TransactionChecker.check(index(Step.Kind.APPEND), level, limits);
    }

    public AnomalyReport checkRwRegister(IsolationLevel level, CheckLimits limits)
            throws MalformedHistoryException {
        return TransactionChecker.check(index(Step.Kind.WRITE), level, limits);
    }

    /// Reads alone can show a long fork. If the history has no writes, each value counts as written
    /// by a transaction of its own, at an unknown time.
    public AnomalyReport checkLongFork(IsolationLevel level, CheckLimits limits)
            throws MalformedHistoryException {
        List<Step> steps = transactions.stream().flatMap(each -> each.steps().stream()).toList();
        if (!steps.stream().allMatch(Step::isRead)) return checkRwRegister(level, limits);
        OperationSpan unrecorded =
                new OperationSpan(
                        new Value.Symbol("unrecorded"), OperationOutcome.INFO, 0, 0, 0, 0);
        Stream<Transaction> writers =
                steps.stream()
                        .filter(read -> !read.value().isNil())
                        .distinct()
                        .map(read ->
                                new Transaction(
                                        unrecorded, List.of(Step.write(read.key(), read.value()))));
        return TransactionChecker.rwRegister(
                Stream.concat(writers, transactions.stream()).toList(), level, limits);
    }

    private AccessIndex index(Step.Kind writeKind) throws MalformedHistoryException {
        AccessIndex index = new AccessIndex(transactions, writeKind);
        Optional<AccessIndex.Problem> problem = index.problem();
        if (problem.isPresent()) {
            throw new MalformedHistoryException(
                    operations.get(problem.get().transaction()).completion(),
                    problem.get().cause());
        }
        return index;
    }
}
