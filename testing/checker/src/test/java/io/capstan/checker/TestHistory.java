package io.capstan.checker;

import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryBuilder;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.SourceLocation;
import io.capstan.checker.history.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds a history for a test, event by event.
public final class TestHistory {
    private final HistoryWorkload workload;
    private final Value initial;
    private final List<HistoryEvent> events = new ArrayList<>();

    public TestHistory(HistoryWorkload workload, Value initial) {
        this.workload = workload;
        this.initial = initial;
    }

    public static TestHistory of(HistoryWorkload workload) {
        return new TestHistory(workload, Value.nil());
    }

    public TestHistory invoke(long process, String function, @Nullable Value value) {
        return event(process, EventType.INVOKE, function, value);
    }

    public TestHistory ok(long process, String function, @Nullable Value value) {
        return event(process, EventType.OK, function, value);
    }

    public TestHistory fail(long process, String function, @Nullable Value value) {
        return event(process, EventType.FAIL, function, value);
    }

    public TestHistory info(long process, String function, @Nullable Value value) {
        return event(process, EventType.INFO, function, value);
    }

    public TestHistory write(long process, long value) {
        return invoke(process, "write", Value.of(value)).ok(process, "write", Value.of(value));
    }

    public TestHistory read(long process, long value) {
        return invoke(process, "read", null).ok(process, "read", Value.of(value));
    }

    public TestHistory event(long process, EventType type, String function, @Nullable Value value) {
        long number = events.size();
        events.add(
                new HistoryEvent(
                        SourceLocation.withoutSource(number),
                        HistoryEvent.NO_INDEX,
                        Value.of(process),
                        type,
                        function,
                        null,
                        value));
        return this;
    }

    /// An acknowledged write.
    public TestHistory wrote(long process, String key, long value) {
        return wrote(process, key, value, EventMetadata.none());
    }

    /// An acknowledged write whose completion has metadata.
    public TestHistory wrote(long process, String key, long value, EventMetadata notes) {
        return write(process, key, Value.of(value), EventType.OK, notes);
    }

    /// A failed write.
    public TestHistory failed(long process, String key, long value) {
        return write(process, key, Value.of(value), EventType.FAIL, EventMetadata.none());
    }

    /// A write of unknown outcome.
    public TestHistory wroteMaybe(long process, String key, long value) {
        return write(process, key, Value.of(value), EventType.INFO, EventMetadata.none());
    }

    /// An acknowledged deletion.
    public TestHistory deleted(long process, String key, EventMetadata notes) {
        return write(process, key, Value.nil(), EventType.OK, notes);
    }

    private TestHistory write(
            long process, String key, Value value, EventType became, EventMetadata notes) {
        return add(process, EventType.INVOKE, "write", key, value, EventMetadata.none())
                .add(process, became, "write", key, value, notes);
    }

    /// A read that found this value.
    public TestHistory found(long process, String key, long value) {
        return found(process, key, value, EventMetadata.none());
    }

    public TestHistory found(long process, String key, long value, EventMetadata notes) {
        return read(process, key, Value.of(value), notes);
    }

    /// A read that found nil.
    public TestHistory foundNothing(long process, String key) {
        return read(process, key, Value.nil(), EventMetadata.none());
    }

    /// A read that found this value or collection.
    public TestHistory read(long process, String key, Value found, EventMetadata notes) {
        return add(process, EventType.INVOKE, "read", key, Value.nil(), EventMetadata.none())
                .add(process, EventType.OK, "read", key, found, notes);
    }

    /// One event with a key.
    public TestHistory add(
            long process,
            EventType type,
            String function,
            String key,
            Value value,
            EventMetadata notes) {
        events.add(
                new HistoryEvent(
                        SourceLocation.withoutSource(events.size()),
                        HistoryEvent.NO_INDEX,
                        Value.of(process),
                        type,
                        function,
                        new Value.Symbol(key),
                        value,
                        notes));
        return this;
    }

    public List<HistoryEvent> events() {
        return List.copyOf(events);
    }

    public static Value cas(long from, long to) {
        return Value.vector(Value.of(from), Value.of(to));
    }

    public History history() {
        return history(workload, initial, events);
    }

    public static History history(
            HistoryWorkload workload, Value initial, List<HistoryEvent> events) {
        HistoryBuilder builder = new HistoryBuilder(workload, initial);
        try {
            for (HistoryEvent event : events) {
                builder.add(event);
            }
        } catch (MalformedHistoryException e) {
            throw new AssertionError(e);
        }
        return builder.build();
    }
}
