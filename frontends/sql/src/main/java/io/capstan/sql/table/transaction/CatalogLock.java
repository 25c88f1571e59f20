package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A transaction's right to change the catalog.
///
/// | its first schema statement | the gate | the catalog's version |
/// | --- | --- | --- |
/// | concerns only relations | shared | locked at the commit |
/// | any other; the cleaner, a restore, a rename | exclusive | locked at once |
///
/// Those who share the gate [merge][CatalogEdits] each other's commits into their own edits. Only
/// one of them, who holds the turn, changes more than relations. No other commit needs the turn.
///
/// Invariant: nothing else is merged, even if the gate was lost. A cleaner, for one, may have
/// removed what the transaction has loaded. So each of these commits records the unbroken run of
/// versions that they have made, unless nobody else is there to ask. It also records the last
/// version that was made with the turn, which tells a holder that it has lost it.
final class CatalogLock {
    private static final long NO_TURN = Long.MAX_VALUE;

    private final Database database;
    private final KvTransaction store;
    private boolean sharesGate;
    private boolean holdsVersion;
    private long turnSinceVersion = NO_TURN;

    CatalogLock(Database database, KvTransaction store) {
        this.database = database;
        this.store = store;
    }

    /// Whether others can change the catalog meanwhile.
    boolean isShared() {
        return sharesGate && !holdsVersion;
    }

    /// Takes a new snapshot, and returns the newest version row.
    @Nullable Bytes acquire(boolean onlyRelations) {
        if (holdsVersion
                || !(sharesGate || (onlyRelations && database.allowsParallelSchemaChanges())))
            return acquireVersion();
        store.lock(database.keyspace(), StorageKeys.SCHEMA_GATE, KvTransaction.LockMode.SHARED);
        sharesGate = true;
        if (!onlyRelations)
            store.lock(
                    database.keyspace(), StorageKeys.SCHEMA_TURN, KvTransaction.LockMode.EXCLUSIVE);
        store.beginStatement();
        Bytes version = store.get(database.keyspace(), StorageKeys.CATALOG_VERSION);
        if (!onlyRelations && turnSinceVersion == NO_TURN)
            turnSinceVersion = Database.version(version);
        return version;
    }

    /// The same, and keeps all other schema changes from committing.
    @Nullable Bytes acquireVersion() {
        store.lock(
                database.keyspace(),
                StorageKeys.SCHEMA_GATE,
                sharesGate ? KvTransaction.LockMode.SHARED : KvTransaction.LockMode.EXCLUSIVE);
        store.beginStatement();
        Bytes version =
                store.lock(
                        database.keyspace(),
                        StorageKeys.CATALOG_VERSION,
                        KvTransaction.LockMode.EXCLUSIVE);
        holdsVersion = true;
        store.beginStatement();
        return version;
    }

    /// Waits for whoever gives another object one of these names.
    void lockNames(Set<String> names) {
        if (sharesGate && !names.isEmpty())
            store.lockAll(
                    database.keyspace(),
                    names.stream().map(StorageKeys::nameLock).toList(),
                    KvTransaction.LockMode.EXCLUSIVE);
    }

    /// `newest` is the catalog in the snapshot.
    boolean mayMerge(SqlCatalog base, SqlCatalog newest) {
        return sharesGate && startOfRun(newest) <= base.version() && lastTurn() <= turnSinceVersion;
    }

    void recordCommit(SqlCatalog base, SqlCatalog published) {
        if (sharesGate && !isAlone())
            store.put(
                    database.keyspace(),
                    StorageKeys.MERGEABLE_VERSIONS,
                    Bytes.ofLong(startOfRun(base))
                            .concat(Bytes.ofLong(published.version()))
                            .concat(
                                    Bytes.ofLong(
                                            turnSinceVersion == NO_TURN
                                                    ? lastTurn()
                                                    : published.version())));
    }

    private boolean isAlone() {
        try {
            store.lockNoWait(
                    database.keyspace(), StorageKeys.SCHEMA_GATE, KvTransaction.LockMode.EXCLUSIVE);
            return true;
        } catch (KvException refusal) {
            if (refusal.kind() != KvException.Kind.LOCK_NOT_AVAILABLE) throw refusal;
            return false;
        }
    }

    private long lastTurn() {
        Bytes run = store.get(database.keyspace(), StorageKeys.MERGEABLE_VERSIONS);
        return run == null ? 0 : run.longAt(run.length() - Long.BYTES);
    }

    private long startOfRun(SqlCatalog last) {
        Bytes run = store.get(database.keyspace(), StorageKeys.MERGEABLE_VERSIONS);
        return run != null && run.longAt(Long.BYTES) == last.version()
                ? run.longAt(0)
                : last.version();
    }
}
