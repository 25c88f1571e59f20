package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.KvTransaction.LockMode;
import io.capstan.sql.syntax.TableLockMode;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Makes the [table locks][TableLocks] of a session hold against writers, who take none, and
/// against the loss of locks with a leader.
///
/// A fence is a value that the holder of a lock commits into the table's version row. Ordinary
/// writers expect the plain version there, so none of them commits from then on.
///
/// Invariants
/// 1. Whoever changes a fence holds a lock that conflicts with the fence's mode, or is its last
///    holder. So a holder loses its fence only after it has lost its lock.
/// 2. A holder commits only if its fence is still there. All holders of SHARE have the same fence.
/// 3. A writer that holds a table lock commits only if the row has no fence that conflicts with it.
final class Fences {
    /// After this time a release leaves its fence to the table's next writer.
    private static final long REMOVAL_TIMEOUT_MILLIS = 100;

    /// A fence whose version row stays locked for longer than this belongs to a schema change that
    /// still runs, on a node without table locks or after losing its own.
    private static final long STALE_FENCE_TIMEOUT_MILLIS = 2000;

    private record Fence(TableVersionRow row, TableLockMode mode, Bytes value) {
        boolean is(@Nullable Bytes found) {
            return Objects.equals(value, found);
        }
    }

    private record LockedDefinition(RelationDefinition relation, TableLockMode mode) {}

    private final Database database;
    private final long token;
    private final Map<Integer, Fence> own = new LinkedHashMap<>();
    private final Set<LockedDefinition> definitions = new LinkedHashSet<>();
    private final Set<Integer> withoutStaleFence = new LinkedHashSet<>();

    /// The tables whose fences a rollback to a savepoint has removed. The transaction may have read
    /// them.
    private final Set<Integer> removed = new LinkedHashSet<>();

    private int serial;
    private boolean foundLoss;

    Fences(Database database, long token) {
        this.database = database;
        this.token = token;
    }

    boolean isEmpty() {
        return own.isEmpty();
    }

    Set<Integer> fencedOids() {
        return own.keySet();
    }

    /// Whether a check has shown that another transaction got past the session's locks.
    boolean foundLoss() {
        return foundLoss;
    }

    /// Fences a table that the session has locked in this mode, which excludes writers.
    void set(TableVersionRow row, TableLockMode lockMode) {
        Invariant.check(lockMode.excludesWriters(), "a fence for a lock in mode %s", lockMode);

        // Readers ignore fences, so the two strongest modes need no distinction.
        TableLockMode mode =
                lockMode == TableLockMode.ACCESS_EXCLUSIVE ? TableLockMode.EXCLUSIVE : lockMode;
        Fence before = own.get(row.tableOid());
        if (before != null && before.mode() == mode) return;
        Bytes fresh = row.fence(mode, token, ++serial);
        Bytes value =
                database.computeSeparately(
                        separate -> joinOrReplace(separate, new Fence(row, mode, fresh), before));
        if (value.isEmpty()) throw before == null ? SchemaChange.conflict() : loss();
        own.put(row.tableOid(), new Fence(row, mode, value));
    }

    /// Returns the fence that now holds; empty if the table or the session's former fence changed.
    private static Bytes joinOrReplace(
            KvTransaction separate, Fence fence, @Nullable Fence before) {
        TableVersionRow row = fence.row();
        Bytes found = row.lock(separate, LockMode.EXCLUSIVE);
        if (found == null || !row.hasVersion(found)) return Bytes.EMPTY;
        if (before != null && !before.is(found) && !fence.is(found)) return Bytes.EMPTY;
        if (!row.retirePredecessor(separate)) return Bytes.EMPTY;
        if (fence.mode() == TableLockMode.SHARE && TableVersionRow.fenceMode(found) == fence.mode())
            return found;
        row.write(separate, fence.value());
        return fence.value();
    }

    /// The session's lock now has this mode.
    void strengthen(int oid, TableLockMode mode) {
        withoutStaleFence.remove(oid);
        Fence fence = own.get(oid);
        if (fence != null) set(fence.row(), mode);
    }

    /// The session's lock is about to return to this mode, or to end.
    void weaken(int oid, @Nullable TableLockMode mode, TableLockHolder holder) {
        withoutStaleFence.remove(oid);
        definitions.removeIf(locked ->
                locked.relation().oid() == oid
                        && (mode == null || mode.and(locked.mode()) != mode));
        Fence fence = own.get(oid);
        if (fence == null) return;
        removed.add(oid);
        if (mode != null && mode.excludesWriters()) set(fence.row(), mode);
        else remove(Objects.requireNonNull(own.remove(oid)), holder);
    }

    boolean hasRemoved(int oid) {
        return hasRemovedAny() && removed.contains(oid);
    }

    boolean hasRemovedAny() {
        return !removed.isEmpty();
    }

    void forgetRemoved() {
        if (hasRemovedAny()) removed.clear();
    }

    /// Removes a fence that conflicts with the session's lock: its holder has ended or lost its
    /// own.
    void removeStale(TableVersionRow row, TableLockMode held) {
        if (own.containsKey(row.tableOid()) || withoutStaleFence.contains(row.tableOid())) return;
        // A lock writes its row again, which would fail every open writer of the table.
        boolean isStale = database.computeSeparately(separate -> blocks(row.read(separate), held));
        if (isStale
                && !database.trySeparately(
                        STALE_FENCE_TIMEOUT_MILLIS,
                        separate -> {
                            Bytes found = row.lock(separate, LockMode.EXCLUSIVE);
                            if (blocks(found, held))
                                row.write(separate, Bytes.ofLong(StoredCatalog.version(found)));
                        })) throw SchemaChange.conflict();
        withoutStaleFence.add(row.tableOid());
    }

    private static boolean blocks(@Nullable Bytes value, TableLockMode held) {
        TableLockMode fenceMode = TableVersionRow.fenceMode(value);
        return fenceMode != null && fenceMode.conflictsWith(held);
    }

    /// LOCK TABLE has found this definition, which [#verifySeparately] compares with the newest.
    void addDefinition(RelationDefinition relation, TableLockMode mode) {
        definitions.add(new LockedDefinition(relation, mode));
    }

    /// Fails if a writer or a schema change got past a lock of LOCK TABLE.
    void verifySeparately() {
        if (definitions.isEmpty()) return;
        if (!database.computeSeparately(this::allHold)) throw loss();
    }

    private boolean allHold(KvTransaction separate) {
        SqlCatalog newest = database.readCatalog(separate);
        for (LockedDefinition locked : definitions) {
            TableLockMode change = SchemaLocks.modeFor(locked.relation(), newest);
            if (change != null && change.conflictsWith(locked.mode())) return false;
        }
        return own.values().stream().allMatch(fence -> fence.is(fence.row().read(separate)));
    }

    /// Makes the transaction's commit depend on the table's fence. A lock that finds the fence also
    /// moves a snapshot past all writes that came before it.
    void requireOwn(int oid, KvTransaction transaction) {
        Fence fence = Objects.requireNonNull(own.get(oid));
        LockMode mode = fence.mode() == TableLockMode.SHARE ? LockMode.SHARED : LockMode.EXCLUSIVE;
        if (!fence.is(fence.row().lock(transaction, mode))) throw loss();
    }

    /// Makes the commit depend on every fence, and remove those that nobody shares.
    void endWithCommit(KvTransaction transaction) {
        own.forEach((oid, fence) -> {
            requireOwn(oid, transaction);
            if (fence.mode() != TableLockMode.SHARE) fence.row().write(transaction);
        });
    }

    /// The commit after [#endWithCommit] has succeeded.
    void committed() {
        own.values().removeIf(fence -> fence.mode() != TableLockMode.SHARE);
    }

    /// Makes the commit depend on the version of a table that the session has locked. That replaces
    /// the check of an ordinary writer, which no fence passes.
    void requireVersion(TableVersionRow row, TableLockMode held, KvTransaction transaction) {
        Fence fence = own.get(row.tableOid());
        if (fence == null && hasRemoved(row.tableOid())) lockPastSnapshot(row, transaction);
        Bytes found = fence != null ? fence.value() : row.lock(transaction, LockMode.SHARED);
        if (!row.hasVersion(found)) throw SchemaChange.conflict();
        if (fence == null && blocks(found, held)) throw loss();
    }

    /// The session has rewritten the row since its snapshot. An ordinary lock would move that, and
    /// fail if anything else has changed.
    private static void lockPastSnapshot(TableVersionRow row, KvTransaction transaction) {
        transaction.locks().release(row.keyspace(), List.of(row.key()));
        var _ = transaction.locks().reserve(row.keyspace(), row.key(), LockMode.SHARED);
    }

    /// Never fails: the next writer removes what stays.
    void removeAll(TableLockHolder holder) {
        for (Fence fence : own.values()) remove(fence, holder);
        own.clear();
        definitions.clear();
        withoutStaleFence.clear();
        foundLoss = false;
    }

    private void remove(Fence fence, TableLockHolder holder) {
        if (fence.mode() == TableLockMode.SHARE && !isOnlyHolder(holder, fence)) return;
        TableVersionRow row = fence.row();
        database.trySeparately(
                REMOVAL_TIMEOUT_MILLIS,
                separate -> {
                    if (fence.is(row.read(separate))
                            && fence.is(row.lock(separate, LockMode.EXCLUSIVE)))
                        row.write(separate);
                });
    }

    private static boolean isOnlyHolder(TableLockHolder holder, Fence fence) {
        try {
            return holder.isOnlyHolder(fence.row().tableOid());
        } catch (KvException | SqlException _) {
            return false;
        }
    }

    private KvException loss() {
        foundLoss = true;
        return new KvException(
                KvException.Kind.SERIALIZATION,
                "could not serialize access: this transaction lost a table lock, as happens when a"
                        + " leader fails, and another one has used the table");
    }
}
