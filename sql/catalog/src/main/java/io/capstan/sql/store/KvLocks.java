package io.capstan.sql.store;

import io.capstan.core.Bytes;
import java.util.List;

/// What a [KvTransaction] can do with locks besides taking them.
public interface KvLocks {
    /// Keys without rows that many transactions lock in shared mode. It needs `equals`.
    interface SharedKeys {
        String keyspace();

        /// The relation that they lock.
        int oid();

        List<Bytes> keys();
    }

    /// The result of [#share].
    enum Sharing {
        /// Nobody can have had one of the keys exclusively since the transaction began.
        HELD_THROUGHOUT,
        /// Also if the store could not be asked.
        TAKEN,
        /// Somebody holds or awaits an exclusive lock.
        REFUSED
    }

    /// Whether the key is free. If so, the caller must lock it next, which needs no further round
    /// trip and leaves the snapshot where it is. It can be suspended.
    boolean reserve(String keyspace, Bytes key, KvTransaction.LockMode mode);

    /// The same, but only if the transaction's snapshot has the key's newest row. It only saves a
    /// read, so a store may always say false.
    default boolean reserveUnchanged(String keyspace, Bytes key, KvTransaction.LockMode mode) {
        return false;
    }

    /// Takes back one successful lock of each key. A key stays locked if it is written, or was
    /// locked more often.
    void undo(String keyspace, List<Bytes> keys);

    /// Releases those of the keys that are locked and not written, however often they were locked.
    /// The commit does not check what was read of them.
    void release(String keyspace, List<Bytes> keys);

    /// Makes the exclusive locks on these keys shared, unless the cluster's version is too old.
    void weaken(String keyspace, List<Bytes> keys);

    /// When the newest of the locked rows was written, comparable with
    /// [KvTransaction#exportSnapshot].
    default long newestLockedVersion() {
        return 0;
    }

    /// Separates the locks so far from later ones. No round trip.
    long mark();

    /// After a rollback to a savepoint: returns each lock to the mode that it had at the mark.
    void undoSince(long mark);

    /// For a transaction that will not commit: its locks outlast time limits and deadlocks.
    void onlyHold();

    /// Makes the commit fail if its lock on an absent key was lost. No round trip.
    default void requireLocksOfAbsentKeys() {}

    /// Holds shared locks until the transaction ends, together with other transactions of the node,
    /// so that most calls need no request. No commit verifies them.
    Sharing share(SharedKeys keys);

    void unshare(SharedKeys keys);

    /// A node may keep such locks in its memory alone. This makes all nodes take those of the
    /// relation at their keys, until the transaction ends. Call it before locking any of them
    /// exclusively.
    default void exposeShared(String keyspace, int oid) {}

    /// How long such locks can stay after their last transaction has ended.
    long lingerMillis();
}
