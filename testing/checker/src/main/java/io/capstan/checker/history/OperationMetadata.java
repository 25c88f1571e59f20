package io.capstan.checker.history;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The metadata of a history: versions, times, marks, contexts, and the elements that reads of
/// collections found. Rows are operations, except for times, which belong to events.
final class OperationMetadata {
    private final LongColumn versions = new LongColumn();
    private final LongColumn times = new LongColumn();
    private final BitSet appends = new BitSet();
    private final BitSet finalReads = new BitSet();
    private final BitSet retriedWrites = new BitSet();
    private final ListColumn contexts = new ListColumn();
    private final ListColumn elements = new ListColumn();

    /// Stores the version of an event; a completion may overwrite that of the invocation.
    void version(HistoryEvent event, int row) throws MalformedHistoryException {
        @Nullable Value version = event.metadata().version();
        if (isPresent(version)) {
            versions.set(row, requireInteger(event, "version", version));
        }
    }

    /// Stores the time of an event.
    void time(HistoryEvent event, int number) throws MalformedHistoryException {
        @Nullable Value time = event.metadata().time();
        if (isPresent(time)) {
            times.set(number, requireInteger(event, "time", time));
        }
    }

    /// Stores the values that a write had seen; the first event that names them counts.
    void context(HistoryEvent event, int row, ValueInterner values)
            throws MalformedHistoryException {
        @Nullable Value context = event.metadata().context();
        if (isPresent(context) && !contexts.isSet(row)) {
            contexts.set(row, intern(event, "context", context, values));
        }
    }

    /// Stores the marks of an event.
    void setMarks(HistoryEvent event, int row) {
        if (event.metadata().finalRead()) finalReads.set(row);
        if (event.metadata().retried()) retriedWrites.set(row);
    }

    /// Stores the elements that a read of a collection found.
    void setElements(HistoryEvent event, int row, Value collection, ValueInterner values)
            throws MalformedHistoryException {
        elements.set(row, intern(event, "value", collection, values));
    }

    private static boolean isPresent(@Nullable Value value) {
        return value != null && !(value instanceof Value.Nil);
    }

    private static long requireInteger(HistoryEvent event, String field, @Nullable Value value)
            throws MalformedHistoryException {
        if (value instanceof Value.IntegerValue(long number) && number != LongColumn.UNSET) {
            return number;
        }
        throw new MalformedHistoryException(
                event.location(),
                "the :" + field + " is " + value + "; it must be a whole number of 64 bits");
    }

    private static int[] intern(
            HistoryEvent event, String field, @Nullable Value collection, ValueInterner values)
            throws MalformedHistoryException {
        Collection<Value> members =
                switch (collection) {
                    case Value.SetValue(var bag) -> bag;
                    case Value.VectorValue(List<Value> list) -> list;
                    case null, default ->
                            throw new MalformedHistoryException(
                                    event.location(),
                                    "the :"
                                            + field
                                            + " is "
                                            + collection
                                            + "; it must be a collection such as #{1 2} or [1 2]");
                };
        return members.stream().mapToInt(values::number).toArray();
    }

    boolean hasVersion(int row) {
        return versions.cell(row) != LongColumn.UNSET;
    }

    long version(int row) {
        return versions.cell(row);
    }

    boolean hasTime(int event) {
        return times.cell(event) != LongColumn.UNSET;
    }

    long time(int event) {
        return times.cell(event);
    }

    boolean isFinalRead(int row) {
        return finalReads.get(row);
    }

    void markAppend(int row) {
        appends.set(row);
    }

    boolean isAppend(int row) {
        return appends.get(row);
    }

    boolean hasAppends() {
        return !appends.isEmpty();
    }

    boolean wasRetried(int row) {
        return retriedWrites.get(row);
    }

    boolean hasContext(int row) {
        return contexts.isSet(row);
    }

    int[] context(int row) {
        return contexts.list(row);
    }

    int[] elements(int row) {
        return elements.list(row);
    }

    /// Approximate heap usage.
    long bytes() {
        return versions.bytes()
                + times.bytes()
                + (finalReads.size() + retriedWrites.size()) / Byte.SIZE
                + contexts.bytes()
                + elements.bytes();
    }
}
