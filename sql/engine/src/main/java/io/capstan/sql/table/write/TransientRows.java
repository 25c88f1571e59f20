package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.TransientRow;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.type.LargeValue;
import java.util.List;
import java.util.Objects;

/// Writes a [TransientRow] for each deleted row of a published table that its transaction may have
/// inserted. A slot drops those whose key had a row before.
record TransientRows(StoredTable table, WriteBuffer buffer, WriteContext context) {
    /// A tentative transaction writes them in its replay.
    static boolean arePossible(TableDefinition table, WriteContext context) {
        SqlTransaction transaction = context.transaction();
        return transaction.publishedWrites().hasInserted(table)
                && transaction.database().store().commitsForGood(table.storage().keyspace().name())
                && !Publication.including(transaction.catalog(), table).isEmpty();
    }

    private String keyspaceFor(TableDefinition definition) {
        TableStorage storage = definition.storage();
        if (TransientRow.stayWith(storage)) return storage.keyspace().name();
        if (!storage.isRegional()) return context.transaction().database().keyspace();
        throw SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "cannot publish a row of table \"%s\" that one transaction writes and deletes",
                        definition.name())
                .withDetail(
                        "The table is hashed or has a directory, so the row would have to leave its region.")
                .withHint("Delete the row in a later transaction.");
    }

    /// Call it before the deletion, with the key locked.
    void beforeDeletion(Bytes key) {
        Bytes stored = buffer.current(key);
        if (stored == null) return;
        TableDefinition definition = table.definition();
        var row = table.decode(key, stored, context);
        Object writer =
                row.length > definition.columns().size() ? row[definition.columns().size()] : null;
        if (writer != null && !Objects.equals(writer, context.rowVersion(definition))) return;
        for (int i = 0; i < row.length; i++) row[i] = LargeValue.load(row[i]);
        SqlTransaction transaction = context.transaction();
        List<Bytes> pieces =
                new TransientRow(key, table.format().value(row))
                        .pieces(transaction.publishedWrites().addTransientRow(definition));
        String keyspace = keyspaceFor(definition);
        for (Bytes piece : pieces) transaction.store().deleteUnchecked(keyspace, piece);
        context.memory().chargeTransaction();
    }
}
