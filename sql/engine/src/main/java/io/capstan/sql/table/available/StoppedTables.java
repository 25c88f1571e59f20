package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowEdit;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.TableSwitch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// The available tables whose writers a schema change keeps away until it ends, as a conversion
/// does.
///
/// A write that has waited behind the fence was made for the old definition. So a change that
/// checks, rewrites or discards rows also gives the table a new keyspace, and the fence then
/// refuses such a write.
public final class StoppedTables {
    private static final int ROWS_PER_READ = 1_024;

    private final SqlTransaction transaction;
    private final Map<String, TableSwitch> byKeyspace = new TreeMap<>();
    private String awaited = "";

    StoppedTables(SqlTransaction transaction) {
        this.transaction = transaction;
    }

    /// Whether other sessions can write this storage of an available table.
    public boolean isPublished(TableDefinition table) {
        return table.hasCells() && !transaction.schema().hasCreated(table.storage().id());
    }

    /// False if the session wants to go ahead without absent nodes.
    public boolean waitsForWritersOf(TableDefinition table) {
        return isPublished(table) && transaction.database().waitLimit().waitsForAbsentNodes();
    }

    /// A transaction that has added a column or renamed the table, and now uses the rows, is
    /// filling that column or the table's successor.
    void stopIfFilling(TableDefinition table) {
        if (!waitsForWritersOf(table)) return;
        SqlCatalog committed = transaction.schema().committed();
        TableDefinition old = committed.table(table.oid());
        if (table.lastColumnNumber() > old.lastColumnNumber() || !keepsName(old, committed))
            stop(table);
    }

    /// For the tables that a statement has dropped or renamed. If the transaction has read one, it
    /// may have carried the rows to a successor. A plain drop only warns, since no wait would save
    /// its rows.
    public void stopIfReplaced(
            SqlCatalog before, List<TableDefinition> changed, Consumer<Notice> notices) {
        List<TableDefinition> dropped = new ArrayList<>();
        for (TableDefinition old : changed) {
            if (!waitsForWritersOf(old)
                    || keepsName(old, before)
                    || byKeyspace.containsKey(keyspaceOf(old))) continue;
            if (AvailableWrites.of(transaction).hasRead(old)) stop(old);
            else if (transaction.catalog().entry(old.oid()).isEmpty()) dropped.add(old);
        }
        // One warning is enough, and each takes a timeout.
        dropped.stream()
                .filter(table ->
                        !transaction
                                .database()
                                .store()
                                .shards()
                                .allReplicasAnswer(keyspaceOf(table)))
                .findFirst()
                .map(StoppedTables::absentReplicas)
                .ifPresent(notices);
    }

    private boolean keepsName(TableDefinition old, SqlCatalog before) {
        SqlCatalog now = transaction.catalog();
        return now.entry(old.oid()).orElse(null) instanceof TableDefinition table
                && table.name().equals(old.name())
                && now.schema(table.schemaOid())
                        .name()
                        .equals(before.schema(old.schemaOid()).name());
    }

    private static Notice absentReplicas(TableDefinition dropped) {
        return Notice.warning(
                SqlState.WARNING,
                "table \""
                        + dropped.name()
                        + "\" is dropped while some of its replicas do not answer: an earlier copy of its rows may lack their writes");
    }

    /// Returns once all nodes answer, and stops nobody.
    public void awaitAllNodes(TableDefinition table) {
        if (byKeyspace.containsKey(keyspaceOf(table))) return;
        TableSwitch users = newSwitch(table);
        try {
            users.begin();
        } finally {
            users.cancel();
        }
    }

    /// Returns once every replica has all acknowledged writes, and no further one can follow.
    public void stop(TableDefinition table) {
        if (byKeyspace.containsKey(keyspaceOf(table))) return;
        TableSwitch users = newSwitch(table);
        try {
            users.begin();

            while (!users.stopWriters()) transaction.database().waitLimit().check();
            // After a wait, some node had writes that earlier reads could not see.
            if (!awaited.isEmpty() && AvailableWrites.of(transaction).hasRead(table))
                throw missedWrites(table);
            requireOwnRowsUnchanged(table);
        } catch (RuntimeException failure) {
            users.cancel();
            throw failure;
        }
        byKeyspace.put(keyspaceOf(table), users);
        transaction
                .undoLog()
                .addLock(() -> {
                    if (byKeyspace.remove(keyspaceOf(table)) != null) users.cancel();
                });
    }

    private TableSwitch newSwitch(TableDefinition table) {
        awaited = "";
        return new TableSwitch(
                transaction,
                transaction.schema().change(),
                table,
                what -> {
                    transaction.schema().change().keepAlive(0);
                    if (!what.equals(awaited))
                        transaction
                                .database()
                                .waitLimit()
                                .explainWait(
                                        "changing table \""
                                                + table.name()
                                                + "\": waiting for "
                                                + what);
                    awaited = what;
                });
    }

    /// The transaction's own rows replace the stored ones in the copy, where a commit would merge
    /// them.
    private void requireOwnRowsUnchanged(TableDefinition table) {
        var format = new RowCells(table);
        var stored = new AvailableStorage(transaction.database(), table);
        for (List<RowEdit> own :
                AvailableWrites.of(transaction).held().all().stream()
                        .map(HeldRows.HeldRow::edit)
                        .filter(edit -> edit.key().intAt(0) == table.storage().id())
                        .gather(Gatherers.windowFixed(ROWS_PER_READ))
                        .toList()) {
            Iterator<@Nullable Bytes> now =
                    stored.lockForWrite(own.stream().map(RowEdit::key).toList()).iterator();
            for (RowEdit edit : own)
                if (!Objects.equals(now.next(), format.row(edit.seen()))) throw missedWrites(table);
        }
    }

    private static KvException missedWrites(TableDefinition table) {
        return new KvException(
                KvException.Kind.SERIALIZATION,
                "could not serialize access: earlier statements of this transaction may have missed writes to table \""
                        + table.name()
                        + "\"");
    }

    /// From here on a failure leaves the fences to [TableSwitch#endAbandoned], since the commit may
    /// have taken effect.
    void beforeCommit() {
        if (byKeyspace.isEmpty()) return;
        Collection<String> used = StoredCatalog.storageOf(transaction.catalog()).values();
        byKeyspace.forEach((keyspace, users) -> {
            if (used.contains(keyspace)) users.cancel();
            else users.closeForCommit();
        });
        byKeyspace.clear();
    }

    void rollback() {
        byKeyspace.values().forEach(TableSwitch::cancel);
        byKeyspace.clear();
    }

    private static String keyspaceOf(TableDefinition table) {
        return table.storage().keyspace().name();
    }
}
