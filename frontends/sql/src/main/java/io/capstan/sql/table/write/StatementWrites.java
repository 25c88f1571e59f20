package io.capstan.sql.table.write;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.TableDefinition;
import java.util.LinkedHashMap;
import java.util.Map;

/// Everything that one statement writes, including its WITH clauses and referential actions.
public final class StatementWrites {
    private final WriteContext context;
    private final Map<Integer, TableWriter> writers = new LinkedHashMap<>();
    private final ForeignKeyChecks foreignKeys;
    private boolean writesOutsideTransaction;

    public StatementWrites(WriteContext context) {
        this.context = context;
        this.foreignKeys = new ForeignKeyChecks(context);
    }

    public TableWriter writer(WritableTable table) {
        return writer(table, false);
    }

    /// With `largeInsert`, the caller promises that the statement only inserts into the table.
    public TableWriter writer(WritableTable table, boolean largeInsert) {
        return writers.computeIfAbsent(table.definition().oid(), _ -> open(table, largeInsert));
    }

    private TableWriter open(WritableTable table, boolean largeInsert) {
        TableDefinition definition = table.definition();
        writesOutsideTransaction |= !definition.storage().keyspace().transactional();
        if (writesOutsideTransaction && !writers.isEmpty())
            throw SqlException.unsupported(
                    "writing a non-transactional table and another table in one statement");
        context.transaction().dependOn(definition);
        var buffer =
                new WriteBuffer(
                        context.memory(),
                        context.transaction()
                                .writeTarget(definition, definition.storageIds(), largeInsert));
        return new TableWriter(table, new RowRules(table, context), buffer, foreignKeys);
    }

    /// Hands the writes to the transaction, and enforces the foreign keys.
    public void finish() {
        flush();
        foreignKeys.run();
    }

    void flush() {
        writers.values().forEach(TableWriter::flush);
        writers.clear();
    }
}
