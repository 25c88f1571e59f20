package io.capstan.sql.table.write;

import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.WriteOperation;
import java.util.ArrayList;
import java.util.List;

/// The triggers of the tables that one TRUNCATE empties.
public final class TruncateTriggers {
    private final WriteContext context;
    private final List<ChosenTriggers> all = new ArrayList<>();

    public TruncateTriggers(List<TableDefinition> tables, WriteContext context) {
        this.context = context;
        for (TableDefinition table : tables) {
            var chosen =
                    new ChosenTriggers(
                            BoundTrigger.of(context.names(), table),
                            WriteOperation.TRUNCATE,
                            List.of(),
                            context);
            if (chosen.anyForStatement()) all.add(chosen);
        }
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public void fireBefore() {
        all.forEach(ChosenTriggers::fireBeforeStatement);
    }

    public void fireAfter() {
        List<BoundTrigger> due = new ArrayList<>();
        all.forEach(chosen -> chosen.forEachAfter(RowChange.NONE, due::add));
        context.functions()
                .routines()
                .callTriggers(() ->
                        due.forEach(trigger ->
                                trigger.fire(
                                        WriteOperation.TRUNCATE,
                                        RowChange.NONE,
                                        List.of(),
                                        context)));
    }
}
