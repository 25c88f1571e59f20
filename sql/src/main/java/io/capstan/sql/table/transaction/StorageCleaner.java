package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.sql.schema.Catalog;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Map;

/// Removes the rows that DROP, TRUNCATE, table rewrites and aborted loads leave behind. It can stop
/// at any point, and several can run at once.
public final class StorageCleaner {
    private final Database database;

    public StorageCleaner(Database database) {
        this.database = database;
    }

    /// The garbage records, and the catalog at the same moment.
    private record Garbage(List<KvPage.Entry> records, Catalog catalog) {}

    /// Returns whether all is removed. It stops while a schema change runs, because that may be
    /// loading recorded storage.
    public boolean run() {
        try {
            while (!database.computeSeparately(this::records).isEmpty())
                remove(database.computeSeparately(this::claim));
            return true;
        } catch (KvException failure) {
            if (failure.kind() == KvException.Kind.LOCK_NOT_AVAILABLE) return false;
            throw failure;
        }
    }

    private void remove(Garbage garbage) {
        Map<Integer, String> used = SchemaChange.storageOf(garbage.catalog());
        for (KvPage.Entry record : garbage.records()) {
            int storageId = record.key().intAt(StorageKeys.GARBAGE.length());
            String keyspace = record.value().utf8();
            if (!keyspace.equals(database.keyspace()) && !used.containsValue(keyspace))
                database.store().dropKeyspace(keyspace);
            else if (!used.containsKey(storageId)) removeRows(keyspace, storageId);
            database.runSeparately(separate -> separate.delete(database.keyspace(), record.key()));
        }
    }

    private List<KvPage.Entry> records(KvTransaction transaction) {
        KvScan scan =
                KvScan.ofPrefix(database.keyspace(), StorageKeys.GARBAGE, KvCursor.MAX_PAGE_ROWS);
        return new KvCursor(transaction::scan, scan).nextPage();
    }

    /// Raises the catalog's version. A schema change that has lost its lock but is still loading
    /// then cannot commit, so all recorded storage is really unused.
    private Garbage claim(KvTransaction transaction) {
        Bytes version =
                transaction.lockNoWait(
                        database.keyspace(),
                        StorageKeys.CATALOG_VERSION,
                        KvTransaction.LockMode.EXCLUSIVE);
        transaction.beginStatement();
        Catalog catalog = database.readCatalog(transaction, version);
        return new Garbage(
                records(transaction),
                CatalogDifference.write(database, transaction, catalog, catalog));
    }

    private void removeRows(String keyspace, int storageId) {
        KvDatabase store = database.store();
        boolean quorum =
                store.keyspaces().stream()
                        .anyMatch(found -> found.name().equals(keyspace) && !found.transactional());
        KvScan all =
                KvScan.ofPrefix(keyspace, StorageKeys.prefix(storageId), KvCursor.MAX_PAGE_ROWS);
        new KvCursor(scan -> store.scan(scan, quorum ? null : Consistency.LINEARIZABLE), all)
                .forEachPage(page -> {
                    database.waitLimit().check();
                    if (quorum) page.forEach(row -> store.delete(keyspace, row.key(), null));
                    else
                        database.runSeparately(separate ->
                                page.forEach(row -> separate.delete(keyspace, row.key())));
                });
    }
}
