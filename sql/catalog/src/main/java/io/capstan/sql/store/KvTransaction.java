package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.RowsToRead;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A transaction over any number of transactional keyspaces. Reads and locks see its own writes;
/// null stands for an absent row. Every method but [#rollback] can throw [KvException].
///
/// At every isolation level the commit verifies the rows that were locked, and those that were read
/// and then written. After `SERIALIZATION`, `DEADLOCK` or `TOO_LARGE` the store may end the
/// transaction; later reads and the commit then fail too. After other failures it can go on.
public interface KvTransaction {
    /// The most rows that a transaction writes or locks without [#staging]; beyond it, `TOO_LARGE`.
    int MAX_ROWS = 250_000;

    /// The most bytes that a transaction writes; beyond it, `TOO_LARGE`.
    long MAX_BYTES = 128L << 20;

    /// Shared locks are compatible with each other. Exclusive locks are with none, but for one
    /// pair.
    enum LockMode {
        SHARED,
        EXCLUSIVE,

        /// Compatible with all but [#KEY_EXCLUSIVE]. The commit only verifies that the row exists.
        KEY_SHARED,

        /// For whoever may remove the row.
        KEY_EXCLUSIVE;

        public boolean isExclusive() {
            return this == EXCLUSIVE || this == KEY_EXCLUSIVE;
        }
    }

    /// Under READ COMMITTED, later reads use a new snapshot. No round trip.
    void beginStatement();

    /// Under READ COMMITTED, keeps the present snapshot. Empty if reads have none. No round trip.
    Optional<KvSnapshot> holdSnapshot();

    /// Makes the snapshot that of the commits before this millisecond. Only for a read-only
    /// transaction under snapshot isolation, before its first read. No round trip.
    default void readBefore(long unixMillis) {
        throw new KvException(KvException.Kind.UNSUPPORTED, "this store cannot read the past");
    }

    /// Names the snapshot of the last read for [#useSnapshot] in any session. No round trip.
    default long exportSnapshot() {
        throw new KvException(
                KvException.Kind.UNSUPPORTED, "this transaction has no snapshot to export");
    }

    /// Like [#readBefore], for the result of [#exportSnapshot].
    default void useSnapshot(long exported) {
        throw new KvException(KvException.Kind.UNSUPPORTED, "this store cannot read the past");
    }

    @Nullable Bytes get(String keyspace, Bytes key);

    /// The values of the keys, in the same order.
    List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys);

    /// [#getAll] for rows that change only together with another row, whose check stands for
    /// theirs. With `newest`, or without a snapshot, they are at least as new as all locked rows.
    List<@Nullable Bytes> getUnchecked(String keyspace, List<Bytes> keys, boolean newest);

    /// [#delete] for such a row. The commit does not read it at any isolation level.
    void deleteUnchecked(String keyspace, Bytes key);

    /// One page, in key order if the keyspace is ordered.
    KvPage scan(KvScan scan);

    /// [#scan] for a caller that can be suspended. Unless `rowPrefix` is empty, the page has index
    /// entries, and the caller will read the rows whose keys are that prefix and an entry's value.
    default KvPage readPage(KvScan scan, Bytes rowPrefix) {
        return scan(scan);
    }

    /// [#getAll] for such entries of one index.
    default List<@Nullable Bytes> getEntries(String keyspace, List<Bytes> keys, Bytes rowPrefix) {
        return getAll(keyspace, keys);
    }

    /// Fails with `SERIALIZATION` if the node's new transactions find another keyspace by this
    /// name.
    default void requireSameKeyspace(String name) {}

    /// Takes `count` tickets for the key, outside the transaction. Empty if the store has none.
    default Optional<KvTickets> takeTickets(String keyspace, Bytes key, int count) {
        return Optional.empty();
    }

    /// Makes a commit that writes fail with `SERIALIZATION` if the key has a row then. Only for a
    /// store that suspends its callers. No round trip.
    default void requireAbsent(String keyspace, Bytes key) {
        throw Invariant.violation("keyspace %s needs a read before an insert", keyspace);
    }

    /// Like [#scan], and the commit verifies the page at every isolation level, as it does under
    /// SERIALIZABLE. Foreign keys need this to prove that no row refers to a deleted key.
    KvPage scanVerified(KvScan scan);

    /// Whether [#startScan] works. The continuations of its pages are then routing keys.
    default boolean scansAtShards(String keyspace) {
        return false;
    }

    /// Has a shard read a part of a scan, and does not wait for it. See [RangeScan].
    default KvPendingPart startScan(String keyspace, RowsToRead.Part part) {
        throw Invariant.violation("keyspace %s has only pages", keyspace);
    }

    /// Locks the keys, present or absent, and returns their newest values in the same order. Waits
    /// for conflicting locks.
    ///
    /// Above READ COMMITTED, a value newer than the snapshot moves the snapshot forward if nothing
    /// read so far has changed, and is a `SERIALIZATION` failure otherwise. But under snapshot
    /// isolation, [LockMode#KEY_SHARED] then gives the values of the snapshot, unless a row is
    /// gone.
    List<@Nullable Bytes> lockAll(String keyspace, List<Bytes> keys, LockMode mode);

    /// [#lockAll] for one key.
    default @Nullable Bytes lock(String keyspace, Bytes key, LockMode mode) {
        return lockAll(keyspace, List.of(key), mode).getFirst();
    }

    /// Like [#lock], but fails with `LOCK_NOT_AVAILABLE` instead of waiting. That failure has no
    /// effect on the transaction, so SKIP LOCKED goes on with the next row.
    @Nullable Bytes lockNoWait(String keyspace, Bytes key, LockMode mode);

    /// Fails with `SERIALIZATION` if the exclusive lock on this key was lost and its row has
    /// changed.
    default void confirmLock(String keyspace, Bytes key) {}

    /// The same for all its locks in the keyspace.
    default void confirmLocks(String keyspace) {}

    KvLocks locks();

    default KvFreshness freshness() {
        return KvFreshness.NONE;
    }

    /// Buffers a write. The value can be empty.
    void put(String keyspace, Bytes key, Bytes value);

    void delete(String keyspace, Bytes key);

    /// Adds a condition to the next read, lock or commit, without a round trip of its own. That
    /// call fails with `EXPECTATION_FAILED` unless the row has this value: in the snapshot for a
    /// read or lock, and atomically with the writes for a commit. Either way the condition is then
    /// forgotten. A commit without writes and locks need not check it. Under SERIALIZABLE, a commit
    /// without conditions of its own checks the earlier ones like reads.
    void expect(String keyspace, Bytes key, @Nullable Bytes value);

    /// [#expect] for the catalog's version, on which no stored row depends. So a lease of the node
    /// can stand in for the read, and for the check of the commit.
    default void expectCatalog(String keyspace, Bytes key, @Nullable Bytes version) {
        expect(keyspace, key, version);
    }

    /// Fails if it has read a row of a tentative commit. Call it before a write that no replay
    /// checks. No round trip.
    default void requireFinalReads() {}

    /// Empty if the store cannot stage writes.
    default Optional<KvStaging> staging() {
        return Optional.empty();
    }

    /// An estimate of the memory for its writes, locks and remembered reads. It must be cheap.
    long heapBytes();

    /// Marks the writes so far. Called for every statement, so it must be cheap.
    int savepoint();

    /// Undoes the writes since the savepoint, which stays valid. May release later locks.
    void rollbackTo(int savepoint);

    /// Chooses how the commit agrees among shards. A store without shards has no choice to make.
    default void useCommitProtocol(CommitProtocol protocol) {}

    /// Ends the transaction, also if it throws.
    void commit();

    /// Discards the writes and releases the locks. Does nothing if the transaction has ended.
    void rollback();
}
