package io.capstan.checker.transaction;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.SourceLocation;
import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/// Reads the value of an operation as a transaction: `[[:r key value] [:append key element] ...]`.
///
/// Under an independent key `k`, key `x` becomes `[k x]` and process `p` becomes `[k p]`, because a
/// store promises nothing across independent objects.
final class TransactionParser {
    private final RecordedOperation operation;
    private final Value initial;

    /// @param initial the value that stands for an empty key, besides nil
    TransactionParser(RecordedOperation operation, Value initial) {
        this.operation = operation;
        this.initial = initial;
    }

    Transaction parse() throws MalformedHistoryException {
        OperationSpan span = operation.span();
        return new Transaction(
                new OperationSpan(
                        scoped(span.process()),
                        span.outcome(),
                        span.invoked(),
                        span.completed(),
                        span.invokedLine(),
                        span.completedLine()),
                knownSteps());
    }

    /// An interactive client may know its steps only at the completion.
    private List<Step> knownSteps() throws MalformedHistoryException {
        List<Step> invoked = steps(operation.argument(), operation.invocation());
        if (!operation.span().isOk()) {
            return invoked.isEmpty() && operation.result() instanceof Value.VectorValue
                    ? steps(operation.result(), operation.completion())
                    : invoked;
        }
        if (operation.result().isNil()
                && !invoked.isEmpty()
                && invoked.stream().noneMatch(Step::isRead)) return invoked;
        if (operation.result().isNil())
            throw operation.wrongResult("its steps with the values that it read");
        List<Step> completed = steps(operation.result(), operation.completion());
        if (!invoked.isEmpty() && !writes(invoked).equals(writes(completed))) {
            throw operation.wrongResult(
                    "the writes of its invocation " + operation.argument().abbreviated());
        }
        return completed;
    }

    private static List<Step> writes(List<Step> steps) {
        return steps.stream().filter(step -> !step.isRead()).toList();
    }

    private List<Step> steps(Value value, SourceLocation place) throws MalformedHistoryException {
        if (value.isNil()) return List.of();
        if (!(value instanceof Value.VectorValue(var elements))) {
            throw new MalformedHistoryException(
                    place,
                    "a transaction is a list of steps such as [[:r 1 nil]], not "
                            + value.abbreviated());
        }
        List<Step> steps = new ArrayList<>();
        for (Value element : elements) steps.addAll(step(element, place));
        return steps;
    }

    private List<Step> step(Value step, SourceLocation place) throws MalformedHistoryException {
        if (!(step instanceof Value.VectorValue(var parts)) || parts.size() != 3) {
            throw new MalformedHistoryException(
                    place, "a step has the form [function key value], not " + step.abbreviated());
        }
        Value key = scoped(parts.get(1));
        Value value = parts.get(2).equals(initial) ? Value.nil() : parts.get(2);
        return switch (parts.getFirst().plainText()) {
            case "r", "read" -> List.of(Step.read(key, value));
            case "w", "write" -> List.of(Step.write(key, value));
            case "append", "a" -> List.of(Step.append(key, value));
            case "scan" -> scan(parts.get(1), parts.get(2), place);
            default ->
                    throw new MalformedHistoryException(
                            place,
                            "the function of the step "
                                    + step.abbreviated()
                                    + " must be :r, :w, :append or :scan");
        };
    }

    /// Keys are matched by their text, because the names in a JSON object are always strings.
    private List<Step> scan(Value covered, Value found, SourceLocation place)
            throws MalformedHistoryException {
        if (!(covered instanceof Value.VectorValue(var keys))
                || !(found.isNil() || found instanceof Value.MapValue)) {
            throw new MalformedHistoryException(
                    place, "a scan has the form [:scan [key ...] {key value ...}]");
        }
        Map<String, Value> rows = new LinkedHashMap<>();
        if (found instanceof Value.MapValue(var entries))
            entries.forEach((key, value) -> rows.put(key.plainText(), value));
        List<Step> steps = new ArrayList<>();
        for (Value key : new LinkedHashSet<>(keys)) {
            Value row = rows.remove(key.plainText());
            steps.add(
                    row == null
                            ? Step.miss(scoped(key))
                            : Step.read(scoped(key), row.equals(initial) ? Value.nil() : row));
        }
        if (!rows.isEmpty()) {
            throw new MalformedHistoryException(
                    place,
                    "the scan returned key "
                            + rows.keySet().iterator().next()
                            + ", which it does not cover");
        }
        return steps;
    }

    private Value scoped(Value name) {
        return operation.key().isNil() ? name : Value.vector(operation.key(), name);
    }
}
