package io.capstan.sql.table.write;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TriggerDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The changes of one part of a statement to a table that has triggers, or whose partitions or
/// children have, or whose rows are computed one by one.
///
/// BEFORE triggers fire row by row, but the rows are written in batches, since each write costs a
/// round trip. The rows so far are written early if a trigger runs a statement, which must see
/// them, or if it fails, since their own errors come first.
final class TriggeredChanges {
    /// A change of the named table, and one part of it in the table that has the row.
    private record Write(RowChange named, WritableTable table, RowChange own) {}

    private final WritableTable table;

    private final WriteContext context;
    private final StatementWrites writes;
    private final List<String> assigned;
    private final List<RowCheck> checks;
    private final Map<WritableTable, Map<WriteOperation, ChosenTriggers>> chosen =
            new LinkedHashMap<>();
    private List<Write> pending = new ArrayList<>();
    private final ChangeGroup group;
    private boolean isInSeries;

    /// Fires the BEFORE STATEMENT triggers. `assigned` has the positions of the columns that an
    /// UPDATE names.
    TriggeredChanges(
            WritableTable table,
            WriteOperation operation,
            WriteContext context,
            List<Integer> assigned,
            List<RowCheck> checks) {
        this.table = table;

        this.context = context;
        this.writes = context.writes();
        this.checks = checks;
        this.assigned = new ArrayList<>(assigned.size());
        for (int position : assigned)
            this.assigned.add(table.definition().columns().get(position).name());

        context.view().uses(table.definition());
        group =
                writes.triggers()
                        .beginPart(
                                table.definition().oid(),
                                table.definition().columns().size(),
                                triggersOf(table, operation));
    }

    private ChosenTriggers triggersOf(WritableTable own, WriteOperation ownOperation) {
        return chosen.computeIfAbsent(own, _ -> new EnumMap<>(WriteOperation.class))
                .computeIfAbsent(
                        ownOperation,
                        _ ->
                                new ChosenTriggers(
                                        own.triggers(),
                                        ownOperation,
                                        updatedColumns(own.definition()),
                                        context));
    }

    /// A generated column counts as updated if one of its sources is, or may be by a trigger.
    private List<String> updatedColumns(TableDefinition own) {
        if (assigned.isEmpty() || !hasGeneratedColumns(own)) return assigned;
        boolean anyMayChange =
                TriggerDefinition.of(context.names().catalog(), own.oid()).stream()
                        .map(TriggerDefinition::event)
                        .anyMatch(event ->
                                event.forEachRow()
                                        && event.timing() == TriggerDefinition.Timing.BEFORE
                                        && event.includes(WriteOperation.UPDATE));
        List<String> names = new ArrayList<>(assigned);
        for (TableColumn column : own.columns()) {
            if (column.defaultValue() instanceof ColumnDefault.Generated generated
                    && (anyMayChange
                            || generated.expression().columns().stream()
                                    .anyMatch(number ->
                                            assigned.contains(own.column(number).name()))))
                names.add(column.name());
        }
        return names;
    }

    private static boolean hasGeneratedColumns(TableDefinition own) {
        for (TableColumn column : own.columns())
            if (column.defaultValue() instanceof ColumnDefault.Generated) return true;
        return false;
    }

    /// Returns each change, whose new row the triggers may have altered, or null where they have
    /// cancelled it.
    List<@Nullable RowChange> apply(List<RowChange> changes) {
        List<@Nullable RowChange> done = new ArrayList<>(changes.size());
        inSeries(() -> {
            long bytes = 0;
            for (RowChange change : changes) {
                done.add(add(change, this::admit) ? change : null);
                // A trigger can make each row of the batch large.
                for (Object value : change.result()) bytes += Values.sizeBytes(value);
                if (bytes > 2 * RowBatches.MAX_HEAP_BYTES && changes.size() > 1)
                    context.memory().chargePeak(bytes);
            }
        });
        return done;
    }

    /// See [RowChanges#inSeries].
    void inSeries(Runnable work) {
        if (isInSeries) {
            work.run();
            return;
        }
        isInSeries = true;
        writes.holdBack(this::writePending);
        try {
            context.functions().routines().callTriggers(work);
        } catch (SqlException error) {
            if (error.state() != SqlState.QUERY_CANCELED) writePending();
            throw error;
        } finally {
            isInSeries = false;
            writes.holdBack(null);
        }
        writePending();
    }

    /// Fires the BEFORE triggers of a new row, which ON CONFLICT may then leave out.
    boolean prepare(RowChange insert) {
        List<RowChange> admitted = new ArrayList<>(1);
        context.functions()
                .routines()
                .callTriggers(() -> {
                    var _ =
                            writes.writer(table)
                                    .split(insert, this::admit, (_, own) -> admitted.add(own));
                });
        return !admitted.isEmpty();
    }

    void writePrepared(List<RowChange> inserts) {
        for (RowChange insert : inserts) {
            var _ = add(insert, (_, _) -> true);
        }
        writePending();
    }

    private boolean add(RowChange change, BiPredicate<WritableTable, RowChange> triggers) {
        if (!writes.writer(table)
                .split(change, triggers, (own, part) -> pending.add(new Write(change, own, part))))
            return false;
        for (RowCheck check : checks) check.beforeWrite(change);
        return true;
    }

    private boolean admit(WritableTable own, RowChange change) {
        ChosenTriggers triggers = triggersOf(own, change.operation());
        @Nullable Object[] row = change.after();
        if (!triggers.anyBeforeRow()) {
            if (row != null) writes.writer(own).rules().generate(row);
            return true;
        }
        if (row != null) writes.writer(own).rules().clearGenerated(row);
        @Nullable Object[] given =
                row != null && change.before() != null && context.isTraced() ? row.clone() : null;
        if (!triggers.fireBeforeRow(change, trigger -> requireInPartition(trigger, own, change)))
            return false;
        if (given != null) context.triggersFired(own.stored(), change, given);
        if (row != null) writes.writer(own).rules().generate(row);
        return true;
    }

    private void requireInPartition(
            TriggerDefinition trigger, WritableTable own, RowChange change) {
        if (trigger.origin() == 0
                || change.before() != null
                || writes.writer(own).rules().fitsPartition(change.result())) return;
        throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "moving row to another partition during a BEFORE FOR EACH ROW trigger is not supported")
                .withDetail(
                        SqlErrors.format(
                                "Before executing trigger \"%s\", the row was to be in partition \"%s.%s\".",
                                trigger.name(), own.stored().schema(), own.stored().name()));
    }

    private void writePending() {
        if (pending.isEmpty()) return;
        List<Write> all = pending;
        pending = new ArrayList<>();
        Map<WritableTable, List<RowChange>> byTable = new LinkedHashMap<>();
        for (Write write : all)
            byTable.computeIfAbsent(write.table, _ -> new ArrayList<>()).add(write.own);
        byTable.forEach((own, changes) -> writes.writer(own).store(changes));
        all.forEach(this::announce);
    }

    /// A row that moves is deleted from one partition and inserted into another.
    private void announce(Write write) {

        ForeignKeyChecks.Position before = writes.foreignKeys().position();
        writes.foreignKeys().rowChanged(write.table, write.own);
        group.add(
                write.own.before() == null ? null : write.named.before(),
                write.own.after() == null ? null : write.named.after());
        writes.triggers()
                .add(triggersOf(write.table, write.own.operation()), write.own, group, before);
        if (write.own.movedAs() == null)
            for (RowCheck check : checks) check.afterWrite(write.named);
    }
}
