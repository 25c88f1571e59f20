package io.capstan.recording.operation;

import io.capstan.checker.history.EventType;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.SourceLocation;
import io.capstan.checker.history.Value;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// Converts clients' operations to events of a `kv` history: one event when an operation begins and
/// one when it ends.
///
/// A read of unknown outcome counts as failed: no client saw its result. A read that found several
/// concurrent values has them as a set.
public final class HistoryEvents {
    private HistoryEvents() {}

    public static HistoryEvent invocation(ClientOperation operation, long number) {
        return event(operation, number, EventType.INVOKE, argument(operation));
    }

    public static HistoryEvent completion(ClientOperation operation, long number) {
        return switch (operation.result()) {
            case OK -> event(operation, number, EventType.OK, result(operation));
            case MISMATCH, REFUSED -> event(operation, number, EventType.FAIL, Optional.empty());
            case UNKNOWN, PENDING ->
                    event(
                            operation,
                            number,
                            operation.isRead() ? EventType.FAIL : EventType.INFO,
                            Optional.empty());
        };
    }

    /// A compare-and-set also reads the current value; that read is an event of its own.
    public static HistoryEvent comparisonInvocation(ClientOperation operation, long number) {
        return event(
                operation,
                number,
                "get",
                EventType.INVOKE,
                Optional.empty(),
                comparingProcess(operation));
    }

    /// If the value was not the expected one, the compare-and-set has read it.
    public static HistoryEvent comparisonCompletion(ClientOperation operation, long number) {
        boolean told = operation.result() == ClientOperation.Result.MISMATCH;
        return event(
                operation,
                number,
                "get",
                told ? EventType.OK : EventType.FAIL,
                told ? Optional.of(value(operation.readValue())) : Optional.empty(),
                comparingProcess(operation));
    }

    private static Value comparingProcess(ClientOperation operation) {
        return new Value.Symbol(operation.process() + "-comparing");
    }

    private static HistoryEvent event(
            ClientOperation operation, long number, EventType type, Optional<Value> value) {
        Value process = Value.of(operation.process());
        return event(operation, number, function(operation), type, value, process);
    }

    private static HistoryEvent event(
            ClientOperation operation,
            long number,
            String function,
            EventType type,
            Optional<Value> value,
            Value process) {
        return new HistoryEvent(
                SourceLocation.withoutSource(number),
                HistoryEvent.NO_INDEX,
                process,
                type,
                function,
                Value.of(operation.tableAndKey()),
                value.orElse(null));
    }

    private static Optional<Value> argument(ClientOperation operation) {
        return switch (operation.kind()) {
            case GET, DELETE -> Optional.empty();
            case PUT -> Optional.of(value(operation.value()));
            case CAS ->
                    Optional.of(
                            Value.vector(value(operation.expected()), value(operation.value())));
        };
    }

    private static Optional<Value> result(ClientOperation operation) {
        if (!operation.isRead()) return argument(operation);
        return Optional.of(
                operation.readValues().size() > 1
                        ? set(operation.readValues())
                        : value(operation.readValue()));
    }

    private static String function(ClientOperation operation) {
        return switch (operation.kind()) {
            case GET -> "get";
            case PUT -> "put";
            case DELETE -> "delete";
            case CAS -> "cas";
        };
    }

    public static Value set(List<String> words) {
        LinkedHashSet<Value> values = new LinkedHashSet<>();
        for (String word : words) values.add(Value.of(word));
        return new Value.SetValue(values);
    }

    /// The word as a value, or nil if it is empty.
    public static Value value(Optional<String> word) {
        return word.map(Value::of).orElseGet(Value::nil);
    }
}
