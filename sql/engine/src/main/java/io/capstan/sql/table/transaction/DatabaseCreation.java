package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.PinnedKeyspace;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/// Creates a database that has rows from the start, for its locale, owner or template. No
/// transaction can create a keyspace, so the rows go into a **draft**: a keyspace with a unique
/// name that no database can have. One atomic rename makes it the database.
///
/// Invariant: a database has all of these rows or does not exist, wherever its creator stops.
public final class DatabaseCreation {
    /// The cleaner drops an older draft. If its statement still runs, that fails.
    private static final Duration MAX_DRAFT_AGE = Duration.ofMinutes(10);

    private DatabaseCreation() {}

    /// `through` is the database of the session that asks.
    public static void run(
            Database through,
            String name,
            long random,
            Duration extraTime,
            Consumer<Database> fill) {
        KvDatabase store = through.store();
        Database draft =
                through.uncached(
                        KeyspaceNames.draft(
                                through.unixMicros() + extraTime.toMillis() * 1000, random));
        Database.create(store, draft.name());
        try {
            fill.accept(draft);
        } catch (SqlException error) {
            Database.dropKeyspaces(store, draft.name());
            throw error;
        }
        PinnedKeyspace filled = pin(store, draft.keyspace());
        Bytes settings = filled.get(StorageKeys.SETTINGS);
        String main = KeyspaceNames.ofDatabase(name);
        if (!filled.rename(main)) {
            Database.dropKeyspaces(store, draft.name());
            throw DatabaseRename.duplicate(name);
        }
        // The rename also reports success if the cleaner has dropped the draft.
        if (!Objects.equals(settings, pin(store, main).get(StorageKeys.SETTINGS)))
            throw DatabaseRename.duplicate(name);
    }

    /// For a database without rows. Of several that create it at once, the one that writes its
    /// first row succeeds.
    public static void runWithoutDraft(KvDatabase store, String name) {
        Database.create(store, name);
        if (!store.compareAndSet(
                KeyspaceNames.ofDatabase(name),
                StorageKeys.TRANSACTION_NUMBER,
                null,
                Bytes.ofLong(0))) throw DatabaseRename.duplicate(name);
    }

    /// Writes an entry of a draft's catalog.
    public static void addEntry(Database draft, CatalogEntry entry) {
        draft.runSeparately(separate -> {
            SqlCatalog found =
                    draft.readCatalog(
                            separate,
                            new CatalogLock(draft, separate, new UndoLog()).acquireVersion());
            var _ = CatalogDifference.write(draft, separate, found, found.with(entry));
        });
    }

    private static PinnedKeyspace pin(KvDatabase store, String keyspace) {
        return store.pin(keyspace)
                .orElseThrow(() ->
                        new KvException(
                                KvException.Kind.SERIALIZATION,
                                "the new database was dropped before it was complete; create it again"));
    }

    /// Drops them by name, which a draft loses when it becomes a database.
    public static void dropAbandonedDrafts(KvDatabase store, long unixMicros) {
        long oldestMicros = unixMicros - MAX_DRAFT_AGE.toMillis() * 1000;
        for (Keyspace keyspace : store.keyspacesAtHand())
            if (KeyspaceNames.draftedAtMicros(keyspace.name()).orElse(unixMicros) < oldestMicros)
                store.dropKeyspace(keyspace.name());
    }
}
