package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectDescriptions;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TemporaryDependents;
import io.capstan.sql.schema.TemporaryParts;
import io.capstan.sql.store.KvTransaction.LockMode;
import io.capstan.sql.table.transaction.AdvisoryLocks.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The locks that say which [TemporaryParts] still count: a session holds one for each of its
/// markers, and asks for those of others. They are [AdvisoryLocks] with names that SQL cannot give.
///
/// Invariant: whoever finds such a lock free removes its owner row before it ignores the marker. So
/// a marker that has ended never counts again, and its session commits no write that relies on it.
public final class TemporaryLocks {
    /// A marker has only one owner ever, so all sessions use the same token.
    private static final long TOKEN = 0;

    private final Database database;
    private final UndoLog neverUndone = new UndoLog();
    private final AdvisoryLocks locks;
    private final AdvisoryOwners owners;
    private final Set<Integer> held = new TreeSet<>();

    /// At most the markers of the cached catalog, and one more.
    private final Set<Integer> ended = new TreeSet<>();

    TemporaryLocks(Database database) {
        this.database = database;
        locks = new AdvisoryLocks(database, TOKEN, neverUndone);
        owners = new AdvisoryOwners(database.keyspace(), Bytes.ofLong(TOKEN));
    }

    private static Bytes name(int markerOid) {
        return Bytes.ofLong(Long.MIN_VALUE).concat(Bytes.ofLong(markerOid));
    }

    public boolean holdsAny() {
        return !held.isEmpty();
    }

    void hold(int markerOid) {
        if (held.contains(markerOid)) return;
        var _ = locks.lock(name(markerOid), LockMode.EXCLUSIVE, Scope.SESSION, true);
        neverUndone.clear();
        held.add(markerOid);
    }

    public void releaseAllBut(List<Integer> markerOids) {
        for (int oid : List.copyOf(held)) if (!markerOids.contains(oid)) release(oid);
    }

    void release(int markerOid) {
        if (!held.remove(markerOid)) return;
        var _ = locks.unlock(name(markerOid), LockMode.EXCLUSIVE);
    }

    /// Gives the lock up if the marker has ended, now or in the statement's snapshot.
    boolean giveUpIfLost(int markerOid, SqlTransaction transaction) {
        if (!held.contains(markerOid)) return false;
        Bytes name = name(markerOid);
        locks.beginStatement();
        transaction.levels().requireSnapshot();
        if (!locks.discoverLoss(name)
                && transaction
                        .verifier()
                        .read(reader -> owners.has(name, LockMode.EXCLUSIVE, reader))) return false;
        release(markerOid);
        return true;
    }

    /// Makes a commit that writes depend on the locks. Gives up the lost ones, and returns them.
    List<Integer> giveUpLostAtCommit(SqlTransaction transaction) {
        if (held.isEmpty() || !transaction.writesOrLocks()) return List.of();
        List<Integer> oids = List.copyOf(held);
        List<Bytes> keys =
                oids.stream().map(oid -> owners.row(name(oid), LockMode.EXCLUSIVE)).toList();
        var rows = transaction.store().lockAll(database.keyspace(), keys, LockMode.SHARED);
        List<Integer> lost = new ArrayList<>();
        for (int i = 0; i < oids.size(); i++) if (rows.get(i) == null) lost.add(oids.get(i));
        lost.forEach(this::release);
        return lost;
    }

    private boolean isHeldByOther(TemporaryParts marker) {
        if (held.contains(marker.oid()) || ended.contains(marker.oid())) return false;
        database.waitLimit().requireThread();
        Bytes name = name(marker.oid());
        if (database.computeSeparately(reader -> owners.has(name, LockMode.EXCLUSIVE, reader))) {
            if (!locks.lock(name, LockMode.SHARED, Scope.SESSION, false)) return true;
            neverUndone.clear();
            var _ = locks.unlock(name, LockMode.SHARED);
        }
        ended.removeIf(oid -> database.cachedCatalog().entry(oid).isEmpty());
        ended.add(marker.oid());
        return false;
    }

    /// The ids of the storage that only the catalogs of living sessions name.
    public List<Integer> storageInUse(SqlCatalog catalog) {
        return catalog.objects(TemporaryParts.class).stream()
                .filter(marker -> !marker.storageIds().isEmpty())
                .filter(marker -> held.contains(marker.oid()) || isHeldByOther(marker))
                .flatMap(marker -> marker.storageIds().stream())
                .toList();
    }

    /// Fails if the relation or type has parts that `matter`, and that only another session knows.
    public void requireWhole(SqlCatalog catalog, int oid, Predicate<TemporaryParts> matter) {
        if (!isWhole(catalog, oid, matter))
            throw inUse("%s depends on a temporary object of another session", oid, catalog);
    }

    public boolean isWhole(SqlCatalog catalog, int oid, Predicate<TemporaryParts> matter) {
        for (TemporaryParts marker : TemporaryParts.of(catalog, oid))
            if (matter.test(marker) && isHeldByOther(marker)) return false;
        return true;
    }

    private static SqlException inUse(String message, int oid, SqlCatalog catalog) {
        String object =
                new ObjectDescriptions(catalog, List.of()).of(catalog.entry(oid).orElseThrow());
        return new SqlException(SqlState.OBJECT_IN_USE, message.replace("%s", object))
                .withHint("Wait until that session ends or drops the object.");
    }

    /// A table that goes takes its parts along.
    private void requireNoChangeOfWhatIsUsedBy(TemporaryParts marker, CatalogChanges changes) {
        if (marker.parentOid() != 0 && changes.after().entry(marker.parentOid()).isEmpty()) return;
        for (CatalogEntry used : changes.before().among(CatalogEntry.class, marker.usedOids()))
            if (changes.oids().contains(used.oid())
                    && !TemporaryDependents.isStoredAs(used, changes.after())
                    && isHeldByOther(marker))
                throw inUse(
                        "%s is used by something that depends on a temporary object of another session",
                        used.oid(), changes.before());
    }

    /// Refuses changes of what is not whole, and returns the edited catalog without the ended
    /// markers of what has changed.
    SqlCatalog admit(CatalogChanges changes) {
        SqlCatalog before = changes.before();
        SqlCatalog after = changes.after();
        var edits = new CatalogEdits(changes);
        for (int oid : edits.referencedOids())
            requireWhole(before, oid, TemporaryParts::hasColumns);
        Set<Integer> affected = new TreeSet<>(changes.withAffected().oids());
        affected.addAll(edits.regroupedOids());
        List<Integer> removed = new ArrayList<>();
        for (TemporaryParts marker : after.objects(TemporaryParts.class)) {
            requireNoChangeOfWhatIsUsedBy(marker, changes);
            int oid = marker.parentOid();
            if (oid == 0) {
                if (changes.later(TableDefinition.class).stream()
                                .anyMatch(TableDefinition::isMaterializedView)
                        && !isHeldByOther(marker)) removed.add(marker.oid());
            } else if (affected.contains(oid)
                    && after.entry(oid).isPresent()
                    && (edits.regroupedOids().contains(oid) || hasChanged(oid, changes))) {
                requireWhole(before, oid, _ -> true);
                removed.add(marker.oid());
            }
        }
        return after.replacing(removed, List.of());
    }

    /// A part that goes is no change: its table may be about to be dropped.
    private static boolean hasChanged(int oid, CatalogChanges changes) {
        CatalogEntry now = changes.after().entry(oid).orElseThrow();
        return !TemporaryDependents.isStoredAs(now, changes.before())
                || !changes.before()
                        .childrenConcerningWriters(oid)
                        .containsAll(changes.after().childrenConcerningWriters(oid));
    }

    static SqlException loss() {
        return new SqlException(
                        SqlState.UNDEFINED_OBJECT,
                        "definitions that used this session's temporary objects are gone")
                .because(SqlException.Reason.NOT_OF_CATALOG)
                .withDetail(
                        "Another session has taken a name or removed an object that they needed, or took this one to have ended because it had lost its lock.")
                .withHint("Create them again, or repeat the statement to do without them.");
    }
}
