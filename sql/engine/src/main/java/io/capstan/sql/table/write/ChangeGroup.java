package io.capstan.sql.table.write;

import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.function.TriggerCall;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.spill.RowList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// All changes of one kind that a statement makes to one relation, also through WITH and foreign
/// keys. Statement triggers fire once for them, and transition tables show them together. Once a
/// trigger has seen these tables, further changes form a new group.
final class ChangeGroup {
    private final WriteContext context;
    private final int width;
    private @Nullable RowList oldRows;
    private @Nullable RowList newRows;
    private boolean closed;

    /// Where the queue has the latest events of the statement triggers. Earlier ones no longer
    /// count.
    int firstStatementEvent;

    ChangeGroup(int width, WriteContext context) {
        this.width = width;
        this.context = context;
    }

    /// From now on it keeps the rows that these triggers want.
    void serve(ChosenTriggers triggers) {
        if (oldRows == null && triggers.anyAfter(action -> action.oldTable() != null))
            oldRows = newList();
        if (newRows == null && triggers.anyAfter(action -> action.newTable() != null))
            newRows = newList();
    }

    private RowList newList() {
        return new RowList(new MemoryBudget(context.memory(), context.memoryLimitBytes()));
    }

    void add(@Nullable Object @Nullable [] before, @Nullable Object @Nullable [] after) {
        if (oldRows != null && before != null) oldRows.add(Arrays.copyOf(before, width));
        if (newRows != null && after != null) newRows.add(Arrays.copyOf(after, width));
    }

    boolean isClosed() {
        return closed;
    }

    List<TriggerCall.TransitionTable> tablesFor(TriggerDefinition.Action action) {
        if (!action.hasTransitionTables()) return List.of();
        closed = true;
        List<TriggerCall.TransitionTable> tables = new ArrayList<>();
        if (action.oldTable() != null)
            tables.add(
                    new TriggerCall.TransitionTable(
                            action.oldTable(), Objects.requireNonNull(oldRows)));
        if (action.newTable() != null)
            tables.add(
                    new TriggerCall.TransitionTable(
                            action.newTable(), Objects.requireNonNull(newRows)));
        return tables;
    }
}
