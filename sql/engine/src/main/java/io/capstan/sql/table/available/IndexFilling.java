package io.capstan.sql.table.available;

import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.CatalogDifference;
import io.capstan.sql.table.transaction.CatalogLock;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SchemaChange;
import io.capstan.sql.table.transaction.UndoLog;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Completes the new indexes of available tables, whose writers cannot be paused. It waits until
/// all writers know an index, gives the earlier rows their entries, and then lets queries use it.
/// It can stop at any point, and several can run at once.
///
/// @param checkKeys mends a restored table whose rows may break its keys
public record IndexFilling(Database database, Consumer<TableDefinition> checkKeys) {
    /// Returns whether no index of the database is left to fill.
    public boolean run() {
        try {
            boolean isComplete = true;
            for (TableDefinition table :
                    database.computeSeparately(database::readCatalog).tablesWithPolicy()) {
                Optional<String> obstacle = tryToComplete(table);
                obstacle.ifPresent(why ->
                        database.waitLimit()
                                .explainWait(
                                        "the cleaner cannot complete the indexes of table \""
                                                + table.name()
                                                + "\" in database \""
                                                + database.name()
                                                + "\", and keeps trying: "
                                                + why));
                isComplete &= obstacle.isEmpty();
            }
            return isComplete;
        } catch (SqlException _) {
            // The database is being restored or renamed.
            return false;
        }
    }

    /// For the session whose schema change has just committed.
    public void completeLatest(Consumer<Notice> notices) {
        for (TableDefinition table : database.cachedCatalog().tablesWithPolicy())
            if (table.version() == database.publishedVersion()
                    && !CellConstraints.of(table).areUnchecked())
                tryToComplete(table)
                        .ifPresent(why ->
                                notices.accept(
                                        Notice.warning(
                                                SqlState.WARNING,
                                                "the new index of \""
                                                        + table.name()
                                                        + "\" is filled in the background, and queries do without it until then: "
                                                        + why)));
    }

    private static List<IndexDefinition> waitingIn(TableDefinition table) {
        return table.allIndexes().stream()
                .filter(index -> index.state() == IndexDefinition.State.FILLING)
                .toList();
    }

    /// Returns what has prevented it.
    private Optional<String> tryToComplete(TableDefinition table) {
        try {
            complete(table);
            return Optional.empty();
        } catch (KvException | SqlException failure) {
            return Optional.of(String.valueOf(failure.getMessage()));
        }
    }

    /// `table` must be committed. It is a conflict if that has changed, unless another has done the
    /// work.
    public void complete(TableDefinition table) {
        List<IndexDefinition> waiting = waitingIn(table);
        if (waiting.isEmpty()) return;
        var storage = new AvailableStorage(database, table);
        storage.settle();
        storage.fill(waiting.stream().map(IndexDefinition::storageId).toList());
        if (CellConstraints.of(table).areUnchecked()) check(table);
        if (!database.computeSeparately(transaction -> publish(transaction, table)))
            throw SchemaChange.conflict();
        // Otherwise this node would go on refusing claims for a moment.
        if (CellConstraints.of(table).areUnchecked()) {
            var _ = database.computeSeparately(database::readCatalog);
        }
    }

    private void check(TableDefinition table) {
        try {
            checkKeys.accept(table);
        } catch (KvException failure) {
            if (!failure.isConflict()
                    || database.computeSeparately(database::readCatalog)
                            .object(TableDefinition.class, table.oid())
                            .filter(now ->
                                    now.version() != table.version() && waitingIn(now).isEmpty())
                            .isEmpty()) throw failure;
        }
    }

    /// After a restore the table has another version, and other rows than those that were read.
    private boolean publish(KvTransaction transaction, TableDefinition table) {
        SqlCatalog catalog =
                database.readCatalog(
                        transaction,
                        new CatalogLock(database, transaction, new UndoLog()).acquireVersion());
        if (!(catalog.entry(table.oid()).orElse(null) instanceof TableDefinition now)) return true;
        if (now.version() != table.version()) return waitingIn(now).isEmpty();
        TableDefinition filled = now;
        for (IndexDefinition index : waitingIn(now))
            filled = filled.with(index.with(IndexDefinition.State.VALID));
        var _ = CatalogDifference.write(database, transaction, catalog, catalog.with(filled));
        return true;
    }
}
