package io.capstan.checker.queue;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.ModelSearch;
import io.capstan.checker.linearizability.SequentialModel;
import io.capstan.checker.report.AnomalyReport;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A first-in, first-out queue, for histories in which elements repeat and so need a search.
record QueueModel(List<RecordedOperation> operations) implements SequentialModel<List<Value>> {
    static AnomalyReport check(List<RecordedOperation> history, CheckLimits limits) {
        List<RecordedOperation> operations =
                history.stream()
                        .map(QueueModel::withEmptyAsResult)
                        .filter(o -> !o.span().isFailed())
                        .toList();
        if (operations.stream().anyMatch(QueueHistory::isDrain)) {
            return AnomalyReport.unknown(
                    "linearizable",
                    "the order of a :drain can be checked only if all elements are different");
        }
        return AnomalyReport.ofSearch(
                ModelSearch.check(
                        operations.stream().map(RecordedOperation::span).toList(),
                        new QueueModel(operations),
                        limits),
                operations);
    }

    /// A dequeue that failed because the queue was empty has observed the queue.
    private static RecordedOperation withEmptyAsResult(RecordedOperation o) {
        OperationSpan span = o.span();
        if (!span.isFailed()
                || !o.function().equals("dequeue")
                || !QueueHistory.saysEmpty(o.result())) return o;
        OperationSpan ok =
                new OperationSpan(
                        span.process(),
                        OperationOutcome.OK,
                        span.invoked(),
                        span.completed(),
                        span.invokedLine(),
                        span.completedLine());
        return new RecordedOperation(
                ok,
                o.function(),
                o.key(),
                o.argument(),
                Value.nil(),
                o.isFinal(),
                o.invocation(),
                o.completion());
    }

    @Override
    public List<Value> initial() {
        return List.of();
    }

    @Override
    public @Nullable List<Value> apply(List<Value> state, int operation) {
        RecordedOperation o = operations.get(operation);
        if (isBlindWrite(operation))
            return Stream.concat(state.stream(), Stream.of(o.argument())).toList();
        if (state.isEmpty()) return isRead(operation) ? state : null;
        return !o.span().isOk() || o.result().equals(state.getFirst())
                ? state.subList(1, state.size())
                : null;
    }

    @Override
    public boolean isBlindWrite(int operation) {
        return operations.get(operation).function().equals("enqueue");
    }

    @Override
    public boolean isRead(int operation) {
        RecordedOperation o = operations.get(operation);
        return !isBlindWrite(operation) && o.span().isOk() && o.result().isNil();
    }

    @Override
    public Value effect(int operation) {
        RecordedOperation o = operations.get(operation);
        Value taken = o.span().isOk() ? o.result() : Value.nil();
        return Value.vector(Value.of(o.function()), isBlindWrite(operation) ? o.argument() : taken);
    }

    @Override
    public String describe(int operation) {
        return isRead(operation) ? "dequeue nil" : operations.get(operation).describe();
    }

    @Override
    public String describeState(List<Value> state, List<Integer> order) {
        return "the queue is " + new Value.VectorValue(state).abbreviated();
    }

    @Override
    public long heapBytes(List<Value> state) {
        return (long) Integer.BYTES * state.size();
    }
}
