package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvLocks;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.syntax.TableLockMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Those of a session's [TableLocks] that it holds together with the other sessions of its node.
/// They have the three weakest modes, and end with the transaction of the store that took them.
final class SharedTableLocks {
    /// A relation whose lock the transaction has asked for. Other threads follow the links.
    private static final class Use {
        final int oid;
        final LockPlace place;
        final @Nullable Use older;
        volatile @Nullable TableLockMode mode;
        boolean hasReadersKey;

        Use(int oid, LockPlace place, @Nullable Use older) {
            this.oid = oid;
            this.place = place;
            this.older = older;
        }

        KvLocks.SharedKeys keys(TableLockMode wanted) {
            return new TableLockHolder.UserKeys(place, oid, wanted);
        }
    }

    private final Database database;
    private final IntConsumer beforeLock;
    private final Map<Integer, Use> byOid = new TreeMap<>();
    private volatile @Nullable Use newest;
    private @Nullable KvTransaction sharer;

    /// `beforeLock` gets the oid of a relation whose lock is about to get stronger.
    SharedTableLocks(Database database, IntConsumer beforeLock) {
        this.beforeLock = beforeLock;
        this.database = database;
    }

    /// Never waits for a holder.
    KvLocks.Sharing take(
            RelationDefinition relation, Bytes key, TableLockMode mode, KvTransaction transaction) {
        Use use = use(relation, key);
        TableLockMode before = use.mode;
        if (before != null && before.compareTo(mode) >= 0) return KvLocks.Sharing.HELD_THROUGHOUT;
        Invariant.check(
                !mode.conflictsWith(TableLockMode.SHARE_UPDATE_EXCLUSIVE),
                "sessions cannot share a lock in mode %s",
                mode);
        sharer = transaction;
        KvLocks.Sharing result = transaction.locks().share(use.keys(mode));
        if (result != KvLocks.Sharing.REFUSED) {
            beforeLock.accept(use.oid);
            use.mode = mode;
            use.hasReadersKey |= mode == TableLockMode.ACCESS_SHARE;
        }
        return result;
    }

    private Use use(RelationDefinition relation, Bytes key) {
        int oid = relation.oid();
        Use latest = newest;
        Use known = latest == null || latest.oid == oid ? latest : byOid.get(oid);
        if (known != null) return known;
        LockPlace place =
                relation instanceof TableDefinition table
                        ? new RegionalLocks(database).near(table, key)
                        : LockPlace.ofFirstShard(database.keyspace());
        var use = new Use(oid, place, latest);
        byOid.put(oid, use);
        newest = use;
        return use;
    }

    @Nullable TableLockMode mode(int oid) {
        Use use = byOid.get(oid);
        return use == null ? null : use.mode;
    }

    /// Where the transaction has asked for the lock, also if that was refused.
    LockPlace placeOr(int oid, LockPlace otherwise) {
        Use use = byOid.get(oid);
        return use == null ? otherwise : use.place;
    }

    void weaken(int oid, @Nullable TableLockMode earlier) {
        Use use = byOid.get(oid);
        TableLockMode mode = use == null ? null : use.mode;
        if (use == null || mode == null || (earlier != null && earlier.compareTo(mode) >= 0))
            return;
        if (earlier != TableLockMode.ROW_SHARE) {
            release(use, earlier != null && use.hasReadersKey);
            return;
        }
        use.mode = earlier;
        Objects.requireNonNull(sharer).locks().unshare(use.keys(TableLockMode.ROW_EXCLUSIVE));
    }

    void release(int oid) {
        release(Objects.requireNonNull(byOid.get(oid)), false);
    }

    void releaseAllButReadersKey(int oid) {
        Use use = Objects.requireNonNull(byOid.get(oid));
        release(use, use.hasReadersKey);
    }

    private void release(Use use, boolean keepsReading) {
        use.mode = keepsReading ? TableLockMode.ACCESS_SHARE : null;
        KvLocks locks = Objects.requireNonNull(sharer).locks();
        if (!keepsReading && use.hasReadersKey) {
            use.hasReadersKey = false;
            locks.unshare(use.keys(TableLockMode.ACCESS_SHARE));
        }
        locks.unshare(use.keys(TableLockMode.ROW_SHARE));
        locks.unshare(use.keys(TableLockMode.ROW_EXCLUSIVE));
    }

    void ended(KvTransaction transaction) {
        if (!transaction.equals(sharer)) return;
        byOid.clear();
        newest = null;
        sharer = null;
    }

    /// Any thread may call this.
    List<TableLocks.Entry> entries() {
        List<TableLocks.Entry> all = new ArrayList<>();
        for (Use use = newest; use != null; use = use.older) {
            TableLockMode mode = use.mode;
            if (mode != null) all.add(new TableLocks.Entry(use.oid, mode, true));
        }
        all.sort(Comparator.comparingInt(TableLocks.Entry::oid));
        return all;
    }
}
