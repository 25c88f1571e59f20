package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.CatalogRestore;
import io.capstan.sql.layout.DatabaseIdentity;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.PinnedKeyspace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Gives a database another name, in two steps that no transaction can span.
///
/// 1. A schema change records the new name in the catalog, and gives every table a new version.
///    This decides the rename: from here on nothing commits under the old name.
/// 2. The keyspaces get the new name.
///
/// Invariant: a session never loads a catalog that records another name than its own. Say `shop`
/// has become `old`, and a session on `shop` finds that name. It looks `shop` up anew. If that is
/// still this database, step 2 was interrupted, and the session finishes it. If not, its node had
/// cached the name, and the session ends ([Database#connect]).
public final class DatabaseRename {
    /// A connection creates a built-in database anew; so often the rename removes it again.
    private static final int MAX_ATTEMPTS = 5;

    private final Database database;
    private final KvDatabase store;

    private DatabaseRename(Database database) {
        this.database = database;
        this.store = database.store();
    }

    /// `through` is the database of the session that asks.
    public static void run(Database through, String from, String to) {
        new DatabaseRename(through.uncached(from)).renameTo(to);
        through.named(to).noteGarbage();
    }

    private void renameTo(String name) {
        PinnedKeyspace main =
                store.pin(database.keyspace()).orElseThrow(() -> undefined(database.name()));
        main.requireRenamable();
        if (!makeRoomFor(name)) throw duplicate(name);
        Bytes row = main.get(StoredCatalog.NAME);
        String recorded = row == null ? database.name() : StoredCatalog.name(row);
        // An earlier rename has decided, unless its name is taken.
        if (!recorded.equals(database.name()) && !recorded.equals(name) && moveKeyspaces())
            throw undefined(database.name());
        database.runSeparately(transaction -> record(transaction, recorded, name));
        try {
            if (moveKeyspaces()) {
                if (main.presentName().flatMap(KeyspaceNames::databaseOf).isPresent()) return;
                throw undefined(database.name());
            }
            database.runSeparately(transaction -> record(transaction, name, database.name()));
        } catch (KvException failure) {
            throw new KvException(
                    KvException.Kind.UNKNOWN_COMMIT,
                    "the rename is recorded, and the next use of database \""
                            + database.name()
                            + "\" finishes it: "
                            + failure.getMessage());
        }
        throw duplicate(name);
    }

    /// Step 1. It fails if another rename has replaced the `expected` name.
    private void record(KvTransaction transaction, String expected, String name) {
        StoredCatalog stored = lockAndRead(transaction);
        if (!List.of(expected, name).contains(stored.pendingName().orElse(database.name())))
            throw undefined(database.name());
        if (stored.stage() != StoredCatalog.Stage.OPEN)
            throw StoredCatalog.beingRestored(database.name());
        String main = database.keyspace();
        String newMain = KeyspaceNames.ofDatabase(name);
        long version = database.versionAfter(stored.catalog());
        List<String> keyspaces = store.keyspaces().stream().map(Keyspace::name).toList();
        for (CatalogEntry old : stored.catalog().entries()) {
            CatalogEntry entry =
                    old instanceof TableDefinition table ? table.withVersion(version) : old;
            if (entry instanceof TableDefinition table
                    && TableVersionRow.existsFor(table)
                    && keyspaces.contains(table.storage().keyspace().name()))
                TableVersionRow.of(table).replace(transaction);
            transaction.put(
                    main,
                    StorageKeys.catalogEntry(entry.oid()),
                    CatalogCodec.encode(StoredCatalog.moved(entry, newMain)));
        }
        stored.garbage()
                .forEach((id, keyspace) ->
                        transaction.put(
                                main,
                                StorageKeys.garbage(id),
                                Bytes.utf8(newMain + KeyspaceNames.suffix(keyspace))));
        transaction.delete(main, StorageKeys.CLEANER_EPOCH);
        DatabaseIdentity.in(
                        transaction.lock(
                                main, DatabaseIdentity.KEY, KvTransaction.LockMode.EXCLUSIVE),
                        stored.pendingName().orElse(database.name()))
                .ifPresent(id ->
                        transaction.put(
                                main, DatabaseIdentity.KEY, new DatabaseIdentity(id, name).row()));
        transaction.put(main, StoredCatalog.NAME, StoredCatalog.nameRow(name));
        transaction.put(main, StorageKeys.CATALOG_VERSION, Bytes.ofLong(version));
    }

    /// Step 2, if it is due. Returns false if the recorded name is taken.
    private boolean moveKeyspaces() {
        Optional<PinnedKeyspace> main = store.pin(database.keyspace());
        Bytes row = main.map(found -> found.get(StoredCatalog.NAME)).orElse(null);
        if (row == null || StoredCatalog.name(row).equals(database.name())) return true;
        String name = StoredCatalog.name(row);
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            if (main.orElseThrow().rename(KeyspaceNames.ofDatabase(name))) return true;
            if (!makeRoomFor(name)) return false;
        }
        return false;
    }

    /// Throws unless the catalog with this name row belongs to the session's database.
    static void requireOwnName(Database database, Bytes nameRow) {
        if (StoredCatalog.name(nameRow).equals(database.name())) return;
        String name = StoredCatalog.name(nameRow);
        if (!new DatabaseRename(database).moveKeyspaces())
            throw SqlErrors.of(
                            SqlState.CANNOT_CONNECT_NOW,
                            "database \"%s\" is being renamed to \"%s\", and that name is taken",
                            database.name(),
                            name)
                    .withHint("Rename it again, or drop the other database.");
        if (database.store().pin(database.keyspace()).isEmpty())
            throw undefined(database.name())
                    .withDetail(SqlErrors.format("It was renamed to \"%s\".", name));
        throw new KvException(
                KvException.Kind.SERIALIZATION,
                "database \"" + database.name() + "\" was replaced by another of that name");
    }

    /// Returns whether the name is free. A built-in database exists as soon as somebody connects,
    /// so one without relations gives way.
    private boolean makeRoomFor(String name) {
        Database other = database.uncached(name);
        Optional<PinnedKeyspace> taken = store.pin(other.keyspace());
        if (taken.isEmpty()) return true;
        if (!KeyspaceNames.BUILT_IN_DATABASES.contains(name)
                || !other.computeSeparately(new DatabaseRename(other)::closeIfEmpty)) return false;
        taken.get().drop();
        return true;
    }

    /// So that no table is created just before the drop.
    private boolean closeIfEmpty(KvTransaction transaction) {
        StoredCatalog stored = lockAndRead(transaction);
        if (!stored.catalog().relations().isEmpty()
                || stored.row(StoredCatalog.NAME) != null
                || stored.stage() == StoredCatalog.Stage.OVERWRITING) return false;
        CatalogRestore.Writes writes =
                (keyspace, key, value) -> {
                    if (value == null) transaction.delete(keyspace, key);
                    else transaction.put(keyspace, key, value);
                };
        var _ = new CatalogRestore(stored, writes, database.unixMicros()).close();
        return true;
    }

    private StoredCatalog lockAndRead(KvTransaction transaction) {
        String main = database.keyspace();
        transaction.lock(main, StorageKeys.SCHEMA_GATE, KvTransaction.LockMode.EXCLUSIVE);
        transaction.lock(main, StorageKeys.CATALOG_VERSION, KvTransaction.LockMode.EXCLUSIVE);
        transaction.beginStatement();
        Map<Bytes, Bytes> rows = new TreeMap<>();
        KvScan scan = KvScan.ofPrefix(main, StoredCatalog.PREFIX, KvCursor.MAX_PAGE_ROWS);
        new KvCursor(transaction::scan, scan)
                .forEachPage(page -> page.forEach(row -> rows.put(row.key(), row.value())));
        return new StoredCatalog(main, rows);
    }

    public static SqlException undefined(String name) {
        return SqlErrors.of(SqlState.INVALID_CATALOG_NAME, "database \"%s\" does not exist", name);
    }

    public static SqlException duplicate(String name) {
        return SqlErrors.of(SqlState.DUPLICATE_DATABASE, "database \"%s\" already exists", name);
    }
}
