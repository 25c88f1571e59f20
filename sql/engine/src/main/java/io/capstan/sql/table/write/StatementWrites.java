package io.capstan.sql.table.write;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.transaction.BulkLoad;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Everything that one statement writes, including its WITH clauses and referential actions.
public final class StatementWrites {
    private final WriteContext context;
    private final Map<Integer, TableWriter> writers = LinkedHashMap.newLinkedHashMap(1);
    private @Nullable Map<Integer, TableWriter> trees;

    /// The one of them that was asked for last.
    private @Nullable TableWriter latest;

    private final List<TableLoad> loads = new ArrayList<>();
    private final ForeignKeyChecks foreignKeys;
    private @Nullable StatementTriggers triggers;
    private @Nullable Runnable heldBack;
    private boolean writesOutsideTransaction;

    public StatementWrites(WriteContext context) {
        this.context = context;
        this.foreignKeys = new ForeignKeyChecks(context);
    }

    public TableWriter writer(WritableTable table) {
        if (latest == null || !latest.isFor(table))
            latest = writersLike(table).computeIfAbsent(table.definition().oid(), _ -> open(table));
        return latest;
    }

    private Map<Integer, TableWriter> writersLike(WritableTable table) {
        if (!table.stored().hasDescendants()) return writers;
        if (trees == null) trees = new LinkedHashMap<>();
        return trees;
    }

    /// Takes batches of complete rows. With `large`, the caller promises that the statement does
    /// nothing else to the table.
    public Consumer<List<@Nullable Object[]>> inserter(WritableTable table, boolean large) {
        TableDefinition definition = table.definition();
        if (!large || context.view().isFrozen() || table.stored().hasDescendants())
            return writer(table)::insert;
        context.transaction().protection().dependOn(definition);
        BulkLoad target =
                context.transaction().load(definition, definition.storageIds()).orElse(null);
        if (target == null) return writer(table)::insert;
        var rules = new RowRules(table, context);
        var load =
                new TableLoad(
                        table,
                        rules,
                        context,
                        target,
                        definition.storageIds(),
                        rules.violations()::duplicate);
        loads.add(load);
        return (List<@Nullable Object[]> rows) -> {
            for (@Nullable Object[] row : rows) rules.validate(row);
            load.add(rows);
            context.rowsInserted(definition);
            context.rowsWritten(definition, rows.size(), rows.size());
            for (@Nullable Object[] row : rows)
                foreignKeys.rowChanged(table, new RowChange(null, row));
        };
    }

    private TableWriter open(WritableTable table) {
        TableDefinition definition = table.definition();
        writesOutsideTransaction |=
                !definition.storage().keyspace().transactional() && !definition.hasCells();
        if (writesOutsideTransaction && !writers.isEmpty())
            throw SqlException.unsupported(
                    "writing a non-transactional table and another table in one statement");
        context.view().uses(definition);
        context.transaction().protection().dependOn(definition);
        var buffer = new WriteBuffer(context, definition, table.storageIds);
        if (table.stored().hasDescendants())
            return new TreeWriter(table, buffer, foreignKeys, context);
        return new TableWriter(table, new RowRules(table, context), buffer, foreignKeys, context);
    }

    ForeignKeyChecks foreignKeys() {
        return foreignKeys;
    }

    StatementTriggers triggers() {
        if (triggers == null) triggers = new StatementTriggers(context, foreignKeys);
        return triggers;
    }

    /// Runs a part of the statement, at whose end the events of its AFTER STATEMENT triggers are
    /// queued.
    public <T> T asPart(Supplier<T> part) {
        int earlier = triggers == null ? 0 : triggers.openParts();
        T result = part.get();
        if (triggers != null) triggers.endPartsAbove(earlier);
        return result;
    }

    /// Names what hands the writers the rows that they lack so far, or null.
    void holdBack(@Nullable Runnable release) {
        heldBack = release;
    }

    /// Hands the writes to the transaction, enforces the foreign keys, and fires the AFTER
    /// triggers.
    public void finish() {
        context.view().endReading();
        flush();
        while (triggers == null && foreignKeys.hasActions()) foreignKeys.runNextAction();
        if (triggers != null) context.functions().routines().callTriggers(triggers::fireAll);
        foreignKeys.verify();
        triggers = null;
    }

    /// Hands the writes so far to the transaction, for a statement that runs inside this one.
    public void publish() {
        releaseHeldRows();
        writers.values().forEach(TableWriter::publish);
    }

    /// Checks and writes the rows that wait for the end of their batch.
    public void releaseHeldRows() {
        if (heldBack != null) heldBack.run();
    }

    void flush() {
        loads.forEach(TableLoad::finish);
        loads.clear();
        writers.values().forEach(TableWriter::flush);
        writers.clear();
        trees = null;
        latest = null;
    }
}
