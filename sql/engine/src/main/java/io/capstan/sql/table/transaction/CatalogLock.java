package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.syntax.TableLockMode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A transaction's right to change the catalog.
///
/// | its first schema statement | the gate | the catalog's version |
/// | --- | --- | --- |
/// | concerns relations, or creates or grants something | shared | locked at the commit |
/// | any other; the cleaner, a restore, a rename | exclusive | locked at once |
///
/// Those who share the gate [merge][CatalogEdits] each other's commits into their own edits. They
/// wait for each other only where their [claims][CatalogClaims] or table locks conflict.
///
/// Invariant: nothing else is merged, even if the gate was lost. A cleaner, for one, may have
/// removed what the transaction has loaded. So each of these commits records the unbroken run of
/// versions that they have made, unless nobody else is there to ask.
public final class CatalogLock {

    private final Database database;
    private final KvTransaction store;
    private final UndoLog undo;
    private final Set<Integer> keptPrivileges = new LinkedHashSet<>();
    private boolean sharesGate;
    private boolean holdsVersion;

    public CatalogLock(Database database, KvTransaction store, UndoLog undo) {
        this.undo = undo;
        this.database = database;
        this.store = store;
    }

    /// Whether others can change the catalog meanwhile.
    boolean isShared() {
        return sharesGate && !holdsVersion;
    }

    /// Takes a new snapshot, and returns the newest version row.
    @Nullable Bytes acquire(boolean admitsOthers) {
        if (holdsVersion
                || !(sharesGate || (admitsOthers && database.allowsParallelSchemaChanges())))
            return acquireVersion();
        store.lock(database.keyspace(), StorageKeys.SCHEMA_GATE, KvTransaction.LockMode.SHARED);
        if (!sharesGate) undo.addLock(() -> sharesGate = false);
        sharesGate = true;
        store.beginStatement();
        return store.get(database.keyspace(), StorageKeys.CATALOG_VERSION);
    }

    /// The same, and keeps all other schema changes from committing.
    public @Nullable Bytes acquireVersion() {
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
        if (!holdsVersion) undo.addLock(this::releaseVersion);
        holdsVersion = true;
        store.beginStatement();
        return version;
    }

    private void releaseVersion() {
        holdsVersion = false;
        store.locks().release(database.keyspace(), List.of(StorageKeys.CATALOG_VERSION));
    }

    /// Waits for the transactions whose claims conflict with these. Nobody else knows an object
    /// that is not `committed`.
    void lock(CatalogClaims claims, SqlCatalog committed, TableLocks tables) {
        Predicate<CatalogClaims.Claim> isKnown = claim -> committed.hasObjectOrPart(claim.oid());
        lock(claims.exclusive().stream().filter(isKnown), KvTransaction.LockMode.EXCLUSIVE);
        // A database without publications is spared that lock.
        Predicate<CatalogClaims.Claim> isNeeded =
                claim -> committed.hasPublications() || !claim.equals(CatalogClaims.PUBLICATIONS);
        share(claims.shared().stream().filter(isKnown.and(isNeeded)), tables);
    }

    /// Makes a REVOKE on the tables that are locked for more than a reference wait. It would fail
    /// the transaction.
    void keepPrivileges(TableLocks tables) {
        if (isShared()) share(Stream.empty(), tables);
    }

    /// One request also keeps the privileges on the tables that were locked since the last.
    private void share(Stream<CatalogClaims.Claim> claims, TableLocks tables) {
        List<Integer> oids =
                tables.lockedOids().stream()
                        .filter(oid ->
                                !keptPrivileges.contains(oid)
                                        && tables.mode(oid) != TableLockMode.ACCESS_SHARE)
                        .toList();
        lock(
                Stream.concat(claims, oids.stream().map(CatalogClaims::privileges)),
                KvTransaction.LockMode.SHARED);
        if (keptPrivileges.addAll(oids)) undo.addLock(() -> oids.forEach(keptPrivileges::remove));
    }

    private void lock(Stream<CatalogClaims.Claim> claims, KvTransaction.LockMode mode) {
        List<Bytes> keys = claims.map(CatalogClaims.Claim::key).sorted().toList();
        if (!keys.isEmpty()) store.lockAll(database.keyspace(), keys, mode);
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
        return tryGate(KvTransaction.LockMode.EXCLUSIVE);
    }

    boolean tryGate(KvTransaction.LockMode mode) {
        try {
            store.lockNoWait(database.keyspace(), StorageKeys.SCHEMA_GATE, mode);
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
