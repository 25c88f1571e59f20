package io.capstan.sql.table.write;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.RecordValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The triggers of one relation that one operation of a statement fires.
final class ChosenTriggers {
    private record Choice(BoundTrigger trigger, Predicate<RowChange> condition) {}

    private final WriteOperation operation;
    private final WriteContext context;
    private final List<Choice> beforeStatement = new ArrayList<>();
    private final List<Choice> beforeRow = new ArrayList<>();
    private final List<Choice> afterRow = new ArrayList<>();
    private final List<Choice> afterStatement = new ArrayList<>();

    /// `assigned` has the names of the columns that an UPDATE sets. INSTEAD OF counts as BEFORE.
    ChosenTriggers(
            List<BoundTrigger> all,
            WriteOperation operation,
            Collection<String> assigned,
            WriteContext context) {
        this.operation = operation;
        this.context = context;
        for (BoundTrigger trigger : all) {
            if (!trigger.firesFor(operation, assigned, context.isReplica())) continue;
            TriggerDefinition.Event event = trigger.definition().event();
            boolean after = event.timing() == TriggerDefinition.Timing.AFTER;
            (event.forEachRow()
                            ? after ? afterRow : beforeRow
                            : after ? afterStatement : beforeStatement)
                    .add(new Choice(trigger, trigger.startCondition(context)));
        }
    }

    WriteOperation operation() {
        return operation;
    }

    boolean anyBeforeRow() {
        return !beforeRow.isEmpty();
    }

    boolean anyForStatement() {
        return !beforeStatement.isEmpty() || !afterStatement.isEmpty();
    }

    boolean anyAfter(Predicate<TriggerDefinition.Action> test) {
        for (Choice choice : afterRow)
            if (test.test(choice.trigger.definition().action())) return true;
        for (Choice choice : afterStatement)
            if (test.test(choice.trigger.definition().action())) return true;
        return false;
    }

    void fireBeforeStatement() {
        if (!beforeStatement.isEmpty())
            context.functions().routines().callTriggers(this::callBeforeStatement);
    }

    private void callBeforeStatement() {
        for (Choice choice : beforeStatement) {
            if (choice.condition.test(RowChange.NONE)
                    && choice.trigger.fire(operation, RowChange.NONE, List.of(), context) != null)
                throw new SqlException(
                        SqlState.TRIGGER_PROTOCOL_VIOLATED,
                        "BEFORE STATEMENT trigger cannot return a value");
        }
    }

    /// Each trigger may change the new row, which happens in place. False if one cancels the
    /// change. `changed` hears of each trigger that has returned a new row.
    @SuppressWarnings(
            "ReferenceEquality") // a value that the trigger has left alone keeps its chunks
    boolean fireBeforeRow(RowChange change, Consumer<TriggerDefinition> changed) {
        @Nullable Object[] after = change.after();
        for (Choice choice : beforeRow) {
            if (!choice.condition.test(change)) continue;
            @Nullable Object[] loaded = after == null ? null : LargeValue.loadAll(after);
            RecordValue result =
                    choice.trigger.fire(
                            operation, new RowChange(change.before(), loaded), List.of(), context);
            if (result == null) {
                // No commit verifies a row that is not written, so it must have been locked.
                if (!context.transaction().rowLocks().stopBeingOptimistic())
                    throw Suspension.NEEDS_THREAD;
                return false;
            }
            if (after == null || loaded == null) continue;
            for (int i = 0; i < choice.trigger.width(); i++)
                if (result.values().get(i) != loaded[i]) after[i] = result.values().get(i);
            changed.accept(choice.trigger.definition());
        }
        return true;
    }

    /// Passes on the AFTER triggers whose conditions hold now; for the statement if the change is
    /// [RowChange#NONE].
    void forEachAfter(RowChange change, Consumer<BoundTrigger> due) {
        for (Choice choice :
                change.before() == null && change.after() == null ? afterStatement : afterRow)
            if (choice.condition.test(change)) due.accept(choice.trigger);
    }
}
