package io.capstan.cql.statement;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.row.RowValues;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Table;
import io.capstan.cql.store.Level;
import io.capstan.cql.store.LiveRow;
import io.capstan.cql.store.PartitionUpdate;
import io.capstan.cql.store.RowQuery;
import io.capstan.cql.store.RowStore;
import io.capstan.cql.store.Slice;
import io.capstan.cql.store.StoredTable;
import io.capstan.cql.syntax.Statement;
import io.capstan.cql.term.Slot;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs a statement or batch with `IF`: checks its conditions and writes its cells in one step of
/// the partition. If a condition does not hold, the result shows what was there.
final class ConditionalRun implements RowStore.Decision {
    private static final Slot APPLIED = new Slot("[applied]", Scalar.BOOLEAN);

    private final List<Write> writes;
    private final boolean batch;
    private final Execution execution;
    private final Table table;
    private final StoredTable stored;
    private Bytes key = Bytes.EMPTY;
    private List<RowValues> shown = List.of();
    private boolean applied;
    private long keptAtStart;
    private @Nullable RuntimeException failure;

    ConditionalRun(List<Write> writes, boolean batch, Execution execution) {
        this.writes = writes;
        this.batch = batch;
        this.execution = execution;
        table = writes.getFirst().plan.table;
        stored = writes.getFirst().plan.stored;
    }

    void start() {
        execution.writesTo(writes.getFirst().plan.table);
        Level commit = execution.options().level();
        check(
                execution.options().serialLevel().isSerial(),
                "Invalid consistency for conditional update. Must be one of SERIAL or LOCAL_SERIAL");
        check(
                !commit.isSerial(),
                "{} is not supported as conditional update commit consistency. Use ANY if you mean \"make sure it is accepted but I don't care how many replicas commit it for non-SERIAL reads\"",
                commit);
        var needed = new TreeMap<Bytes, Slice>();
        for (Write write : writes) {
            check(
                    !batch
                            || (write.partitionKeys.size() == 1
                                    && !write.plan.where.hasInOnPartition()),
                    "Batch with conditions cannot span multiple partitions (you cannot use IN in the partition key)");
            if (!batch) write.plan.checkNamesOneRow();
            check(
                    key.isEmpty() || key.equals(write.partitionKeys.getFirst()),
                    "Batch with conditions cannot span multiple partitions");
            key = write.partitionKeys.getFirst();
            write.plan.checkNamesOneRow();
            if (!write.plan.where.namesRows() || !(isAboutRow(write) || write.plan.needsRow))
                continue;
            for (Slice slice : write.slices) needed.put(slice.from(), slice);
        }
        checkGuardsAgree();
        keptAtStart = execution.environment().keptBytes();
        // Conditions on static columns alone show the first row too.
        List<Slice> slices = needed.isEmpty() ? List.of(Slice.ALL) : List.copyOf(needed.values());
        execution.after(
                execution
                        .store()
                        .compareAndSet(
                                new RowQuery.Partition(stored, key, slices, false, null),
                                slices.size(),
                                this,
                                commit),
                this::answer);
    }

    private static boolean isAboutRow(Write write) {
        ModificationPlan plan = write.plan;
        return plan.guard.isPresent()
                && !plan.onlyStatics
                && (plan.conditions.isEmpty()
                        || plan.conditions.stream().anyMatch(each -> each.column().isRegular()));
    }

    private static Bytes rowOf(Write write) {
        return write.plan.where.namesRows() && !write.slices.isEmpty()
                ? write.slices.getFirst().from()
                : Bytes.EMPTY;
    }

    private void checkGuardsAgree() {
        var byRow = new TreeMap<Bytes, Statement.Guard>();
        for (Write write : writes) {
            Statement.Guard guard = write.plan.guard;
            Statement.Guard other =
                    guard.isPresent()
                            ? byRow.put(isAboutRow(write) ? rowOf(write) : Bytes.EMPTY, guard)
                            : null;
            if (other == null
                    || (other.ifExists() == guard.ifExists()
                            && other.ifNotExists() == guard.ifNotExists())) continue;
            check(
                    !other.conditions().isEmpty() || !guard.conditions().isEmpty(),
                    "Cannot mix IF EXISTS and IF NOT EXISTS conditions for the same row");
            throw invalid(
                    "Cannot mix IF conditions and IF {}EXISTS for the same row",
                    other.ifNotExists() || guard.ifNotExists() ? "NOT " : "");
        }
    }

    @Override
    public @Nullable PartitionUpdate decide(
            LiveRow storedStatics, List<LiveRow> storedRows, long timestamp) {
        failure = null;
        LiveRow statics = RowValues.current(table, storedStatics);
        var rows = new TreeMap<Bytes, RowValues>();
        for (LiveRow each : storedRows) {
            LiveRow row = RowValues.current(table, each);
            if (!row.isEmpty())
                rows.put(row.clustering(), new RowValues(table, key, statics, row, 0));
        }
        var noRow = new RowValues(table, key, statics, null, 0);
        shown =
                rows.values().stream()
                        .filter(row -> row.hasMarker() || showsAny(row, Column::isRegular))
                        .toList();
        if (shown.isEmpty() && showsAny(noRow, Column::isStatic)) shown = List.of(noRow);
        try {
            // The cells of an earlier decision are gone.
            execution.environment().keep(keptAtStart - execution.environment().keptBytes());
            applied = true;
            for (Write write : writes)
                applied &=
                        holds(
                                write,
                                rows.getOrDefault(rowOf(write), noRow),
                                write.plan.onlyStatics
                                        ? !statics.isEmpty()
                                        : rows.containsKey(rowOf(write)));
            if (!applied) return null;
            var update = new PartitionUpdate(stored, key);
            for (Write write : writes)
                write.addTo(
                        update,
                        ModificationPlan.timestamp(write.plan.timestamp, write.scope, timestamp),
                        clustering -> rows.getOrDefault(clustering, noRow));
            return update.isEmpty() ? null : update;
        } catch (RuntimeException e) {
            failure = e;
            return null;
        }
    }

    private static boolean holds(Write write, RowValues row, boolean exists) {
        if (write.plan.guard.ifExists() || write.plan.guard.ifNotExists())
            return exists == write.plan.guard.ifExists();
        write.scope.moveTo(row, List.of());
        return write.plan.conditions.stream().allMatch(condition -> condition.holds(write.scope));
    }

    private void answer() {
        if (failure != null) throw failure;
        List<Column> columns = applied || shown.isEmpty() ? List.of() : shownColumns();
        var slots = new ArrayList<>(List.of(APPLIED));
        for (Column column : columns) slots.add(new Slot(column.name(), column.type()));
        var content = new BodyWriter();
        if (columns.isEmpty()) content.value(Numbers.ofBoolean(applied));
        for (RowValues row : columns.isEmpty() ? List.<RowValues>of() : shown) {
            content.value(Numbers.ofBoolean(false));
            int before = content.length();
            for (Column column : columns) content.value(isShown(column) ? row.value(column) : null);
            execution.environment().keep((long) content.length() - before);
        }
        execution.answer(
                new Response.Rows(
                        new Response.Heading(table.keyspace(), table.name(), slots),
                        columns.isEmpty() ? 1 : shown.size(),
                        content.toBytes(),
                        null));
    }

    /// As in Cassandra, a result has static or regular values only if they are compared, or some of
    /// their kind are changed.
    private boolean isShown(Column column) {
        return column.isKey()
                || writes.stream()
                        .map(write -> write.plan)
                        .filter(plan -> plan.guard.isPresent())
                        .anyMatch(plan ->
                                plan.conditions.stream()
                                                .anyMatch(each -> each.column().equals(column))
                                        || (column.isStatic()
                                                ? plan.changes.stream()
                                                        .anyMatch(each -> each.column().isStatic())
                                                : plan.where.namesRows()));
    }

    private boolean showsAny(RowValues row, Predicate<Column> kind) {
        return table.columns().stream()
                .anyMatch(column ->
                        kind.test(column) && !row.cells(column).isEmpty() && isShown(column));
    }

    private List<Column> shownColumns() {
        var columns = new LinkedHashSet<Column>();
        if (batch) table.columns().stream().filter(Column::isKey).forEach(columns::add);
        for (Write write : writes) {
            if (write.plan.guard.ifExists() || write.plan.guard.ifNotExists())
                return table.columns();
            for (ColumnCondition condition : write.plan.conditions) columns.add(condition.column());
        }
        return List.copyOf(columns);
    }
}
