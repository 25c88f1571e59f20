package io.capstan.checker.io;

import io.capstan.checker.history.EventMetadata;
import io.capstan.checker.history.EventType;
import io.capstan.checker.history.HistoryEvent;
import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.SourceLocation;
import io.capstan.checker.history.Value;
import org.jspecify.annotations.Nullable;

/// Collects the fields of one operation map and builds the event.
///
/// An event of a client must have process, type and function. An event of another process
/// (`:process :nemesis`) needs only the process.
final class EventBuilder {
    private static final int PROCESS = 0;
    private static final int TYPE = 1;
    private static final int FUNCTION = 2;
    private static final int KEY = 3;
    private static final int VALUE = 4;
    private static final int INDEX = 5;
    private static final int VERSION = 6;
    private static final int TIME = 7;
    private static final int LAST = 8;
    private static final int CONTEXT = 9;
    private static final int AGAIN = 10;
    private static final int UNKNOWN = -1;

    private final SourceLocation place;
    private final @Nullable Value[] fields = new @Nullable Value[AGAIN + 1];

    EventBuilder(SourceLocation place) {
        this.place = place;
    }

    /// Stores one field; unknown fields are ignored.
    void put(String name, Value content) throws MalformedHistoryException {
        int field = field(name);
        if (field == UNKNOWN) {
            return;
        }
        if (fields[field] != null) {
            throw fault("the field :" + name + " appears twice");
        }
        fields[field] = field == VALUE ? untagged(content) : content;
    }

    /// Removes Jepsen's tag from a pair of key and value.
    private static Value untagged(Value content) {
        boolean tuple =
                content instanceof Value.TaggedValue(String tag, var _)
                        && (tag.endsWith("independent.Tuple") || tag.endsWith("lang.MapEntry"));
        if (!tuple) {
            return content;
        }
        Value inner = ((Value.TaggedValue) content).value();
        return inner instanceof Value.MapValue(var entries)
                ? Value.vector(
                        entries.getOrDefault(new Value.Keyword("key"), Value.nil()),
                        entries.getOrDefault(new Value.Keyword("value"), Value.nil()))
                : inner;
    }

    /// Whether events have a field of that name.
    static boolean isKnownField(String name) {
        return field(name) != UNKNOWN;
    }

    private static int field(String name) {
        return switch (name) {
            case "process" -> PROCESS;
            case "type" -> TYPE;
            case "f" -> FUNCTION;
            case "key" -> KEY;
            case "value" -> VALUE;
            case "index" -> INDEX;
            case "version" -> VERSION;
            case "time" -> TIME;
            case "final?", "final" -> LAST;
            case "context" -> CONTEXT;
            case "again?", "again" -> AGAIN;
            default -> UNKNOWN;
        };
    }

    /// The event; call this after all fields were stored.
    HistoryEvent build(boolean isTransaction) throws MalformedHistoryException {
        if (isTransaction && fields[TYPE] != null) {
            if (fields[PROCESS] == null) fields[PROCESS] = Value.of(0);
            if (name(fields[FUNCTION]).isEmpty()) fields[FUNCTION] = new Value.Keyword("txn");
        }
        Value process = fields[PROCESS];
        if (process == null || process instanceof Value.Nil) {
            throw fault("this map is not an operation: it has no :process");
        }
        boolean client = HistoryEvent.isClient(process);
        return new HistoryEvent(
                place,
                index(),
                process,
                client ? type() : EventType.INFO,
                client ? function() : "",
                fields[KEY],
                fields[VALUE],
                metadata());
    }

    private EventMetadata metadata() {
        EventMetadata notes =
                new EventMetadata(
                        fields[VERSION],
                        fields[TIME],
                        isMarked(LAST),
                        fields[CONTEXT],
                        isMarked(AGAIN));
        return notes.equals(EventMetadata.none()) ? EventMetadata.none() : notes;
    }

    private boolean isMarked(int field) {
        return fields[field] instanceof Value.BooleanValue(boolean is) && is;
    }

    private long index() {
        return fields[INDEX] instanceof Value.IntegerValue(long number)
                ? number
                : HistoryEvent.NO_INDEX;
    }

    private EventType type() throws MalformedHistoryException {
        Value type = fields[TYPE];
        return switch (name(type)) {
            case "invoke" -> EventType.INVOKE;
            case "ok" -> EventType.OK;
            case "fail" -> EventType.FAIL;
            case "info" -> EventType.INFO;
            default ->
                    throw fault(
                            "the :type is "
                                    + (type == null ? "missing" : type)
                                    + "; it must be :invoke, :ok, :fail or :info");
        };
    }

    private String function() throws MalformedHistoryException {
        String function = name(fields[FUNCTION]);
        if (function.isEmpty()) {
            throw fault("the function :f is missing or not a name");
        }
        return function;
    }

    /// The name of a keyword or string, without colon; empty for other values.
    private static String name(@Nullable Value value) {
        return switch (value) {
            case Value.Keyword(String name) -> name;
            case Value.Symbol(String name) -> name;
            case Value.TextValue(String text) -> text.startsWith(":") ? text.substring(1) : text;
            case null, default -> "";
        };
    }

    private MalformedHistoryException fault(String problem) {
        return new MalformedHistoryException(place, problem);
    }
}
