package io.capstan.checker.history;

import org.jspecify.annotations.Nullable;

/// One event of a history: a process invokes an operation or learns its outcome.
///
/// @param location where the event stands in its source, for error messages
/// @param index the event's own `:index`, or [#NO_INDEX]
/// @param process the client's logical thread
/// @param type invocation, or how the operation completed
/// @param function the operation's name without colon: `read`, `write`, `cas`, `put`, ...
/// @param key the key where the event names it in a field of its own; otherwise keyed operations
///   carry it inside the value
/// @param value argument or result, absent where the event names none
/// @param metadata version, time and marks of the event
public record HistoryEvent(
        SourceLocation location,
        long index,
        Value process,
        EventType type,
        String function,
        @Nullable Value key,
        @Nullable Value value,
        EventMetadata metadata) {

    /// An event without metadata.
    public HistoryEvent(
            SourceLocation place,
            long index,
            Value process,
            EventType type,
            String function,
            @Nullable Value key,
            @Nullable Value value) {
        this(place, index, process, type, function, key, value, EventMetadata.none());
    }

    /// The index of an event without an `:index`.
    public static final long NO_INDEX = -1;

    /// Whether the process is a client. Other processes, such as the nemesis, are named by a
    /// keyword, by the text of a keyword, or `nemesis`.
    public static boolean isClient(Value process) {
        return switch (process) {
            case Value.Keyword _ -> false;
            case Value.TextValue(String name) -> !name.equals("nemesis") && !name.startsWith(":");
            case Value.Symbol(String name) -> !name.equals("nemesis");
            default -> true;
        };
    }

    /// The value; nil if it is absent.
    public Value valueOrNil() {
        return value == null ? Value.nil() : value;
    }
}
