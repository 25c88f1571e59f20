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
/// | concerns only relations | shared | locked at the commit, or by a later statement of another kind |
/// | any other; the cleaner, a restore, a rename | exclusive | locked at once |
///
/// Those who share the gate [merge][CatalogEdits] each other's commits into their own edits.
///
/// Invariant: nothing else is merged, even if the gate was lost. A cleaner, for one, may have
/// removed what the transaction has loaded. So each of these commits records the unbroken run of
/// versions that they have made, unless nobody else is there to ask.
final class CatalogLock {
    private final Database database;
    private final KvTransaction store;
    private boolean sharesGate;
    private boolean holdsVersion;

    CatalogLock(Database database, KvTransaction store) {
        this.database = database;
        this.store = store;
    }

    /// Whether others can change the catalog meanwhile.
    boolean isShared() {
        return sharesGate && !holdsVersion;
    }

    /// Takes a new snapshot, and returns the newest version row.
    @Nullable Bytes acquire(boolean mayShare) {
        boolean shares = mayShare && !holdsVersion && database.allowsParallelSchemaChanges();
        store.lock(
                database.keyspace(),
                StorageKeys.SCHEMA_GATE,
                shares || sharesGate
                        ? KvTransaction.LockMode.SHARED
                        : KvTransaction.LockMode.EXCLUSIVE);
        sharesGate |= shares;
        store.beginStatement();
        if (shares) return store.get(database.keyspace(), StorageKeys.CATALOG_VERSION);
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
        return sharesGate && startOfRun(newest) <= base.version();
    }

    void recordCommit(SqlCatalog base, SqlCatalog published) {
        if (sharesGate && !isAlone())
            store.put(
                    database.keyspace(),
                    StorageKeys.MERGEABLE_VERSIONS,
                    Bytes.ofLong(startOfRun(base)).concat(Bytes.ofLong(published.version())));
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

    private long startOfRun(SqlCatalog last) {
        Bytes run = store.get(database.keyspace(), StorageKeys.MERGEABLE_VERSIONS);
        return run != null && run.longAt(Long.BYTES) == last.version()
                ? run.longAt(0)
                : last.version();
    }
}
