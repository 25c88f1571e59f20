package io.capstan.sql.table.cleaner;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.table.transaction.Database;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Finds rows that neither the catalog nor a garbage record names, and records them as garbage.
///
/// A load leaves such rows if a [StorageCleaner] has overtaken it, and its node then dies. A
/// needless record does no harm: the cleaner looks at the catalog again, under its lock.
record UnrecordedStorage(Database database) {
    /// In an ordered keyspace it reads one row of each storage id. It reads the others completely,
    /// and only if it `isThorough`.
    void record(boolean isThorough) {
        SqlCatalog catalog = database.computeSeparately(database::readCatalog);
        Set<Keyspace> keyspaces =
                new LinkedHashSet<>(List.of(new Keyspace(database.keyspace(), true, true, true)));
        for (TableDefinition table : catalog.tables())
            if (TableVersionRow.existsFor(table)) keyspaces.add(table.storage().keyspace());
        Set<Integer> used = new TreeSet<>(StoredCatalog.storageOf(catalog).keySet());
        used.addAll(database.temporary().locks().storageInUse(catalog));
        for (Keyspace keyspace : keyspaces) {
            boolean skips = keyspace.ordered() && !KeyspaceNames.isDirectory(keyspace.name());
            if (!skips && !isThorough) continue;
            for (int id : skips ? idsBySkipping(keyspace.name()) : idsByReading(keyspace.name()))
                if (id >= Database.FIRST_ID && !used.contains(id))
                    record(id, keyspace.name(), catalog);
        }
    }

    private Set<Integer> idsBySkipping(String keyspace) {
        Set<Integer> ids = new TreeSet<>();
        for (Bytes from = StorageKeys.prefix(Database.FIRST_ID); !from.isEmpty(); ) {
            List<KvPage.Entry> page =
                    rows(new KvScan(keyspace, from, Bytes.EMPTY, 1, null)).nextPage();
            if (page.isEmpty() || page.getFirst().key().length() < StorageKeys.PREFIX_BYTES) break;
            int id = page.getFirst().key().intAt(0);
            ids.add(StorageKeys.ownerOf(id));
            from = StorageKeys.prefix(id).prefixEnd();
        }
        return ids;
    }

    private Set<Integer> idsByReading(String keyspace) {
        Set<Integer> ids = new TreeSet<>();
        rows(new KvScan(keyspace, Bytes.EMPTY, Bytes.EMPTY, KvCursor.MAX_PAGE_ROWS, null))
                .forEachPage(page ->
                        page.forEach(row ->
                                ids.add(
                                        StorageKeys.ownerOf(
                                                PartitionedKeys.original(row.key()).intAt(0)))));
        return ids;
    }

    private KvCursor rows(KvScan all) {
        return new KvCursor(
                scan -> {
                    database.waitLimit().check();
                    return database.store().scan(scan, Consistency.LINEARIZABLE);
                },
                all);
    }

    private void record(int id, String keyspace, SqlCatalog catalog) {
        String main = database.keyspace();
        database.runSeparately(separate -> {
            Bytes version = separate.get(main, StorageKeys.CATALOG_VERSION);
            if (StoredCatalog.version(version) != catalog.version()
                    || separate.get(main, StorageKeys.garbage(id)) != null) return;
            separate.put(main, StorageKeys.garbage(id), Bytes.utf8(keyspace));
            separate.expect(main, StorageKeys.CATALOG_VERSION, version);
        });
    }
}
