package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.layout.CatalogRestore;
import io.capstan.sql.layout.DatabaseIdentity;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.DatabaseLocale;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvIngest;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// A snapshot of the database that CREATE DATABASE copies. Its sessions can go on meanwhile.
///
/// The copy gets the rows as they are stored, and then the catalog as a restore would write it.
public final class DatabaseTemplate implements AutoCloseable {
    private final Database source;
    private final KvTransaction snapshot;
    private final Map<Bytes, Bytes> ownRows = new TreeMap<>();

    public DatabaseTemplate(Database through, String name) {
        source = through.uncached(name);
        snapshot = source.beginOnStoredKeys(Isolation.SNAPSHOT, true, null, source.waitLimit());
    }

    /// Call it first. It fails during a restore or rename.
    public SqlCatalog readCatalog() {
        List<String> keyspaces =
                source.store().keyspaces().stream()
                        .filter(each ->
                                each.transactional()
                                        && KeyspaceNames.databaseOf(each.name())
                                                .equals(Optional.of(source.name())))
                        .map(Keyspace::name)
                        .toList();
        snapshot.freshness().cover(() -> keyspaces);
        snapshot.freshness().allowRestart(false);
        new KvCursor(
                        snapshot::scan,
                        KvScan.ofPrefix(
                                source.keyspace(), StoredCatalog.PREFIX, KvCursor.MAX_PAGE_ROWS))
                .forEachPage(page -> page.forEach(row -> ownRows.put(row.key(), row.value())));
        return source.readCatalog(snapshot);
    }

    /// The draft has all keyspaces already, and is about to get this name. `changed` are the
    /// entries in which its catalog differs from the template's.
    public void copyTo(Database draft, String name, List<CatalogEntry> changed) {
        var stored = new StoredCatalog(source.keyspace(), ownRows);
        Set<Integer> garbage = new TreeSet<>(stored.garbage().keySet());
        garbage.removeAll(StoredCatalog.storageOf(stored.catalog()).keySet());
        for (String keyspace : stored.keyspaces())
            copyRows(keyspace, draft.keyspace() + KeyspaceNames.suffix(keyspace), garbage);
        // As in PostgreSQL, the settings and privileges of the database itself stay behind.
        ownRows.keySet()
                .removeIf(key ->
                        key.equals(StorageKeys.SETTINGS)
                                || key.equals(DatabaseIdentity.KEY)
                                || key.startsWith(StorageKeys.BATCH_RUNS)
                                || key.startsWith(StorageKeys.GARBAGE));
        String main = KeyspaceNames.ofDatabase(name);
        var saved = new StoredCatalog(main, ownRows);
        draft.runSeparately(separate -> {
            new CatalogRestore(
                            new StoredCatalog(main, new TreeMap<>()),
                            (keyspace, key, value) -> {
                                if (value != null)
                                    separate.put(
                                            draft.keyspace() + KeyspaceNames.suffix(keyspace),
                                            key,
                                            value);
                            },
                            draft.unixMicros())
                    .publish(saved.withEntries(changed), new TreeMap<>());
            StoredLocale.writeCopy(draft, separate, DatabaseLocale.of(stored.catalog()));
        });
    }

    private void copyRows(String from, String to, Set<Integer> garbage) {
        KvIngest target = source.store().ingest(to, source.waitLimit());
        new KvCursor(
                        snapshot::scan,
                        new KvScan(
                                from,
                                StorageKeys.prefix(1),
                                Bytes.EMPTY,
                                KvCursor.MAX_PAGE_ROWS,
                                null))
                .forEachPage(page -> {
                    source.waitLimit().check();
                    target.putAll(
                            page.stream()
                                    .filter(row ->
                                            !garbage.contains(
                                                    StorageKeys.ownerOf(row.key().intAt(0))))
                                    .toList());
                });
        target.flush();
    }

    @Override
    public void close() {
        snapshot.rollback();
    }
}
