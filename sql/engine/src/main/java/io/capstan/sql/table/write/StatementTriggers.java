package io.capstan.sql.table.write;

import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.WriteOperation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The AFTER events of one statement. They wait in a queue, which moves to a temporary file when it
/// is large, and fire when the statement ends.
///
/// PostgreSQL has the actions of foreign keys in the same queue. So each event notes how many
/// actions precede it, and those run first. The checks of foreign keys run together, before the
/// first trigger that follows all of them.
final class StatementTriggers {
    private record GroupId(int relationOid, WriteOperation operation) {}

    private record EventKind(BoundTrigger trigger, WriteOperation operation, ChangeGroup group) {}

    /// A part of the statement that has begun to change a relation.
    private record Part(ChosenTriggers triggers, ChangeGroup group) {}

    private final WriteContext context;
    private final ForeignKeyChecks foreignKeys;
    private final Map<GroupId, ChangeGroup> groups = new LinkedHashMap<>();
    private final List<Part> openParts = new ArrayList<>();
    private @Nullable KeyList<EventKind> queue;
    private int lastEventBeforeChecks = -1;

    StatementTriggers(WriteContext context, ForeignKeyChecks foreignKeys) {
        this.context = context;
        this.foreignKeys = foreignKeys;
    }

    /// Fires the BEFORE STATEMENT triggers, unless an earlier part has.
    ChangeGroup beginPart(int relationOid, int width, ChosenTriggers triggers) {
        var id = new GroupId(relationOid, triggers.operation());
        ChangeGroup group = groups.get(id);
        if (group == null || group.isClosed()) {
            group = new ChangeGroup(width, context);
            groups.put(id, group);
            triggers.fireBeforeStatement();
        }
        group.serve(triggers);
        openParts.add(new Part(triggers, group));
        return group;
    }

    int openParts() {
        return openParts.size();
    }

    /// Queues the AFTER STATEMENT events of all parts but the first few, the latest part first.
    void endPartsAbove(int count) {
        while (openParts.size() > count) {
            Part part = openParts.removeLast();
            if (!part.triggers.anyForStatement()) continue;
            part.group.firstStatementEvent = size();
            add(part.triggers, RowChange.NONE, part.group, foreignKeys.position());
        }
    }

    /// `before` leaves out the actions and checks of this change.
    void add(
            ChosenTriggers triggers,
            RowChange change,
            ChangeGroup group,
            ForeignKeyChecks.Position before) {
        triggers.forEachAfter(
                change,
                trigger -> {
                    boolean early =
                            trigger.precedesForeignKeys()
                                    && trigger.definition().event().forEachRow();
                    if (early) lastEventBeforeChecks = size();
                    @Nullable Object[] rows = trigger.pack(change);
                    @Nullable Object[] event = Arrays.copyOf(rows, rows.length + 2);
                    ForeignKeyChecks.Position position = early ? before : foreignKeys.position();
                    event[rows.length] = (long) position.checks();
                    event[rows.length + 1] = (long) position.actions();
                    if (queue == null)
                        queue = new KeyList<>(context.memory(), context.memoryLimitBytes());
                    queue.add(new EventKind(trigger, triggers.operation(), group), event);
                });
    }

    private int size() {
        return queue == null ? 0 : queue.size();
    }

    /// Runs all events and all actions of foreign keys, also those that they cause.
    void fireAll() {
        endPartsAbove(0);
        for (int next = 0; next < size() || foreignKeys.hasActions(); ) {
            if (next < size()) fire(Objects.requireNonNull(queue), next++);
            else foreignKeys.runNextAction();
        }
    }

    private void fire(KeyList<EventKind> events, int index) {
        EventKind kind = events.kind(index);
        @Nullable Object[] event = events.key(index);
        foreignKeys.runActionsBelow((Long) Objects.requireNonNull(event[event.length - 1]));
        TriggerDefinition definition = kind.trigger.definition();
        if (!definition.event().forEachRow() && index < kind.group.firstStatementEvent) return;
        @Nullable Object[] rows = Arrays.copyOf(event, event.length - 2);
        foreignKeys.deferBelow((Long) Objects.requireNonNull(event[rows.length]));
        if (context.deferredChecks().defer(kind.trigger, kind.operation, rows, context)) return;
        if (index > lastEventBeforeChecks && !foreignKeys.hasActions())
            foreignKeys.verifyImmediate();
        var _ =
                kind.trigger.fire(
                        kind.operation,
                        kind.trigger.unpack(kind.operation, rows),
                        kind.group.tablesFor(definition.action()),
                        context);
    }
}
