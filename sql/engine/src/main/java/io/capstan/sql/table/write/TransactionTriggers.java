package io.capstan.sql.table.write;

import io.capstan.core.transaction.NumberRanges;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.WriteOperation;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The events of deferred constraint triggers, and how many triggers are running inside each other.
///
/// Like that of [DeferredChecks], the list only grows, so that it can lie in a file and savepoints
/// can share it.
public final class TransactionTriggers {
    record Savepoint(NumberRanges over, int count) {}

    private record EventKind(BoundTrigger trigger, WriteOperation operation) {}

    private @Nullable StatementMemory memory;
    private @Nullable KeyList<EventKind> events;
    private NumberRanges over = NumberRanges.NONE;
    private int depth;

    /// The answer of `pg_trigger_depth`.
    public int depth() {
        return depth;
    }

    void enter() {
        depth++;
    }

    void leave() {
        depth--;
    }

    void defer(
            BoundTrigger trigger,
            WriteOperation operation,
            @Nullable Object[] rows,
            int earlierChecks,
            WriteContext context) {
        @Nullable Object[] event = Arrays.copyOf(rows, rows.length + 1);
        event[rows.length] = (long) earlierChecks;
        if (events == null) {
            memory = context.memory().outlasting();
            events = new KeyList<>(memory, context.memoryLimitBytes());
        }
        events.add(new EventKind(trigger, operation), event);
    }

    private int count() {
        return events == null ? 0 : events.size();
    }

    private int firstPending() {
        return over.contains(0) ? over.bounds().get(1).intValue() : 0;
    }

    boolean isEmpty() {
        return events == null || firstPending() == count();
    }

    boolean anyPending(Predicate<TriggerDefinition> wanted) {
        for (int i = firstPending(); events != null && i < events.size(); i++)
            if (!over.contains(i) && wanted.test(events.kind(i).trigger.definition())) return true;
        return false;
    }

    /// Fires the waiting events of the triggers that are `due`. The others are added again. A
    /// trigger that has been dropped meanwhile does not fire.
    void fire(
            Predicate<TriggerDefinition> due, IntConsumer verifyChecksBelow, WriteContext context) {
        if (!isEmpty())
            context.functions()
                    .routines()
                    .callTriggers(() -> fireDue(due, verifyChecksBelow, context));
    }

    private void fireDue(
            Predicate<TriggerDefinition> due, IntConsumer verifyChecksBelow, WriteContext context) {
        while (events != null && anyPending(due)) {
            KeyList<EventKind> list = events;
            NumberRanges before = over;
            int first = firstPending();
            int end = list.size();
            over = over.with(0, end);

            for (int i = first; i < end; i++) {
                EventKind kind = list.kind(i);
                TriggerDefinition definition = kind.trigger.definition();
                if (before.contains(i)
                        || context.transaction().catalog().entry(definition.oid()).isEmpty())
                    continue;
                if (!due.test(definition)) list.add(kind, list.key(i));
                else {
                    @Nullable Object[] event = list.key(i);
                    verifyChecksBelow.accept(
                            ((Long) Objects.requireNonNull(event[event.length - 1])).intValue());
                    var _ =
                            kind.trigger.fire(
                                    kind.operation,
                                    kind.trigger.unpack(
                                            kind.operation, Arrays.copyOf(event, event.length - 1)),
                                    List.of(),
                                    context);
                }
            }
        }
    }

    Savepoint savepoint() {
        return new Savepoint(over, count());
    }

    void rollbackTo(Savepoint savepoint) {
        over = savepoint.over.with(savepoint.count, count());
    }

    void close() {
        if (memory != null) memory.close();
    }
}
