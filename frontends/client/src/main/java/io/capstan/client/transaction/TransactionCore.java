package io.capstan.client.transaction;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.transaction.TransactionReads.Locking;
import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.WaitPolicy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of a transaction's program, from its first read to its commit. One step at a time.
///
/// A run that fails with a conflict can be followed by [another][#nextRun] with the same id, and so
/// the same age. Each run locks more than the one before, and the oldest transaction loses no
/// deadlock. So no transaction starves.
///
/// | run | locks, besides those that the program asks for |
/// | --- | --- |
/// | 2 | before its first read, the rows that the previous run wrote |
/// | 3 | also each key that it reads |
/// | 4 | also each shard that it scans |
public final class TransactionCore {
    private static final int RUN_THAT_LOCKS_KEYS = 3;
    private static final int RUN_THAT_LOCKS_SCANS = 4;

    private final TransactionRequests requests;
    private final int run;
    private final TransactionBuffer buffer = new TransactionBuffer();
    private final TransactionLocks locks;
    private final TransactionReads reads;
    private final StagedWrites staged;
    private final KeptRows kept = new KeptRows(buffer);
    private @Nullable StagingSender staging;
    private List<TableBuffer> previousRun;
    private boolean busy;
    private boolean committing;
    private Promise<Nothing> released = Promise.done();

    /// What further steps fail with; null while the transaction is open.
    private @Nullable TransactionFailure ended;

    private TransactionCore(TransactionRequests requests, int run, List<TableBuffer> previousRun) {
        this.requests = requests;
        this.run = run;
        this.previousRun = previousRun;
        locks = new TransactionLocks(requests);
        reads = new TransactionReads(requests, buffer, locks);
        staged = new StagedWrites(requests, buffer, reads);
    }

    /// Sends nothing yet. `partRows`: at most `TransactionLimits.MAX_PART_ROWS`.
    public static TransactionCore begin(
            TransactionPort port, TransactionId id, TransactionOptions options, int partRows) {
        options.problem()
                .ifPresent(problem -> {
                    throw new TransactionFailure(ErrorCode.MALFORMED, problem);
                });
        return new TransactionCore(
                new TransactionRequests(port, id, options, partRows), 1, List.of());
    }

    public TransactionId id() {
        return requests.attempt().transaction();
    }

    /// Whether this run has ended in a conflict or a deadlock, and there is time for another.
    public boolean canRunAgain() {
        return ended != null && ended.isRetryable() && !requests.isExpired();
    }

    /// Begins the next run once this one has released its locks.
    public Promise<TransactionCore> nextRun() {
        Invariant.check(
                ended != null && ended.isRetryable(), "transaction %s cannot run again", id());
        return released.map(unused -> {
            requests.startNextAttempt();
            return new TransactionCore(requests, run + 1, buffer.tables());
        });
    }

    /// Under READ COMMITTED, the reads up to the next call share a new snapshot. Without such
    /// calls, each read is a statement of its own.
    public void beginStatement() {
        reads.hasStatements = true;
        reads.beginStatement();
    }

    /// It has no effect on snapshots of the past.
    public void wantFresh(SnapshotFreshness freshness) {
        if (requests.options.staleness().isZero()) reads.fresh.want(freshness);
    }

    /// Whether a later read could [find the snapshot stale][TransactionFailure#staleSnapshot].
    public boolean hasUnsettledSnapshot() {
        return reads.fresh.mayFail();
    }

    /// Finds that out now.
    public Promise<Nothing> settleSnapshot() {
        return step(reads.fresh::settle);
    }

    /// Lets an unsettled snapshot move forward, whatever it has read so far.
    public void forgetUnsettledReads() {
        reads.fresh.uncertainty.forgetReads();
    }

    /// Makes a lock that would move the snapshot a conflict. Nobody can check what the transactions
    /// that share the snapshot have read.
    public void forbidMoveByLocks() {
        reads.locksMayMoveSnapshot = false;
    }

    public HeldSnapshot holdSnapshot() {
        if (requests.options.isolation() != Isolation.READ_COMMITTED)
            throw new TransactionFailure(
                    ErrorCode.MALFORMED,
                    "only a transaction under READ COMMITTED has several snapshots");
        return reads.hold();
    }

    public void resume(HeldSnapshot held) {
        reads.resume(held);
    }

    /// The transaction's own writes over the rows of that snapshot, whatever it has locked since.
    public Promise<Map<Bytes, Row>> getAt(
            HeldSnapshot held, TableEntry entry, Collection<Bytes> keys) {
        if (held.time.equals(HybridTime.ZERO)) return get(entry, keys);
        return getAt(ReadTime.exactly(held.time), entry, keys);
    }

    /// The same for the present snapshot. With `newest`, or without a snapshot, the rows are no
    /// older than any that it has seen. No commit checks them.
    public Promise<Map<Bytes, Row>> getUnchecked(
            TableEntry entry, Collection<Bytes> keys, boolean newest) {
        return getAt(
                newest || !reads.holdsSnapshot()
                        ? ReadTime.atLeast(reads.latestRead())
                        : ReadTime.exactly(reads.snapshot()),
                entry,
                keys);
    }

    /// Says that all writers of this written key also write another one, which shows their
    /// conflicts.
    public void leaveUnchecked(TableEntry entry, Bytes key) {
        requireReady();
        buffer.of(entry).uncheckedKeys.add(key);
    }

    private Promise<Map<Bytes, Row>> getAt(
            ReadTime time, TableEntry entry, Collection<Bytes> keys) {
        return readStep(
                true,
                () -> {
                    TableBuffer table = buffer.of(entry);
                    Map<Bytes, Row> rows = new LinkedHashMap<>();
                    List<Bytes> unknown = new ArrayList<>();
                    for (Bytes key : keys) {
                        if (table.knowsAt(time.time(), key))
                            table.rowOf(key).ifPresent(row -> rows.put(key, row));
                        else unknown.add(key);
                    }
                    return reads.fetchAt(time, table, unknown)
                            .then(found -> {
                                rows.putAll(found);
                                return staged.over(table, keys, rows);
                            });
                });
    }

    public void readAt(HybridTime time) {
        requireReady();
        if (requests.options.isolation() == Isolation.READ_COMMITTED
                || buffer.hasReads()
                || time.equals(HybridTime.ZERO))
            throw new TransactionFailure(
                    ErrorCode.MALFORMED,
                    "only a transaction above READ COMMITTED can choose the time of its"
                            + " snapshot, before its first read, and not the time zero");
        requests.delayUntilNear(time);
        reads.pin(time);
    }

    /// [#snapshotInUse] may be earlier: it stays behind for a held snapshot, and after a move.
    public HybridTime snapshotTime() {
        return reads.holdsSnapshot() ? reads.snapshot() : reads.inUse.time();
    }

    /// A wait for a lock fails with `CAP-1803` soon after the condition becomes true.
    public void stopWaitingIf(BooleanSupplier condition) {
        locks.stopWaitingIf(condition);
    }

    /// Makes it a member of the group. Only for a client whose node has the same program.
    public void waitWith(WaitGroup group) {
        locks.waitWith(group);
    }

    /// Whether this transaction, which never waits itself, also holds its locks for that group. For
    /// any thread.
    public void holdFor(WaitGroup group, boolean holds) {
        if (holds) group.add(locks);
        else group.remove(locks);
    }

    /// For a transaction that will not commit: its locks outlast its deadline and its deadlocks.
    public void onlyHoldLocks() {
        requests.onlyHoldsLocks = true;
    }

    /// Lets the next step bring these rows along, so that reading them needs no request.
    public void readAhead(ReadExtra.RelatedRows related) {
        reads.ahead.wanted = Optional.of(related);
    }

    /// From now on, a [#get] of that row alone needs no request while the lease holds.
    public void useLease(LeasedRow lease) {
        reads.leased.lease = lease;
    }

    /// The newest committed row of the key, with [tickets][ReadExtra.TakeTickets].
    public Promise<TransactionResult.RowsRead> takeTickets(TableEntry entry, Bytes key, int count) {
        return step(() -> reads.takeTickets(entry.id(), key, count));
    }

    /// The rows of those keys that have one.
    public Promise<Map<Bytes, Row>> get(TableEntry entry, Collection<Bytes> keys) {
        return readStep(
                true,
                () -> {
                    TableBuffer table = buffer.of(entry);
                    List<Bytes> unknown = new ArrayList<>(keys.size());
                    for (Bytes key : keys) if (!table.knows(key)) unknown.add(key);
                    return reads.fetch(table, unknown, lockingFrom(RUN_THAT_LOCKS_KEYS))
                            .then(found ->
                                    staged.over(table, keys, rowsOf(table, keys, found.rows())));
                });
    }

    /// Locks the keys, whether they have rows or not, until the transaction ends.
    public Promise<LockedRows> lock(
            TableEntry entry, Collection<Bytes> keys, LockMode mode, WaitPolicy policy) {
        return readStep(
                true,
                () -> {
                    requireWritable();
                    TableBuffer table = buffer.of(entry);
                    Set<Bytes> wanted = new LinkedHashSet<>(keys);
                    List<Bytes> missing = new ArrayList<>(wanted.size());
                    for (Bytes key : wanted) if (!table.isLocked(key, mode)) missing.add(key);
                    return reads.lock(table, missing, new Locking(mode, policy))
                            .then(found -> {
                                found.skipped().forEach(wanted::remove);
                                if (mode == LockMode.KEY_SHARED)
                                    kept.add(table, found.rows().keySet());
                                else
                                    for (Bytes key : missing)
                                        if (wanted.contains(key))
                                            buffer.lock(
                                                    table,
                                                    key,
                                                    new TableBuffer.LockedRow(
                                                            mode,
                                                            Optional.ofNullable(
                                                                    found.rows().get(key))));
                                wanted.forEach(table::countLockRequest);
                                return staged.over(
                                                table, wanted, rowsOf(table, wanted, found.rows()))
                                        .map(rows -> new LockedRows(rows, found.skipped()));
                            });
                });
    }

    /// [#lock] for rows of bookkeeping that it has not read. They may be newer than the snapshot,
    /// which stays where it is.
    public Promise<LockedRows> lockNewest(TableEntry entry, Collection<Bytes> keys, LockMode mode) {
        return readStep(true, () -> reads.lockNewest(buffer.of(entry), keys, mode))
                .then(unused -> lock(entry, keys, mode, WaitPolicy.WAIT));
    }

    /// [#get] for a transaction under READ COMMITTED that has not written `keys`. In the same round
    /// trip it locks `toLock` if that is free, so that a later [#lock] needs no request.
    public Promise<Map<Bytes, Row>> getAndTryLock(
            TableEntry entry, Collection<Bytes> keys, Bytes toLock, LockMode mode) {
        return readStep(
                true,
                () -> {
                    requireWritable();
                    TableBuffer table = buffer.of(entry);
                    if (table.knows(toLock))
                        return reads.fetch(table, keys, Optional.empty()).map(LockedRows::rows);
                    if (reads.ahead.wanted.isPresent() && !reads.hasSnapshot())
                        return reads.tryLockFirst(table, toLock, mode)
                                .then(unused -> reads.fetch(table, keys, Optional.empty()))
                                .map(LockedRows::rows);
                    return reads.fetch(table, keys, Optional.empty())
                            .together(Promise.from(() -> reads.tryLock(table, toLock, mode)))
                            .map(LockedRows::rows);
                });
    }

    /// Gives back the lock of [#getAndTryLock], which must be all that the transaction holds.
    public Promise<Nothing> unlock() {
        return step(() -> {
            buffer.forgetLocks();
            return locks.releaseAndGoOn();
        });
    }

    /// Locks the key if it is free, so that a later [#lock] needs no request. With `ifUnchanged`
    /// the snapshot must also have its newest row. Gives whether it has the lock. Not for
    /// [LockMode#KEY_SHARED].
    public Promise<Boolean> lockAhead(
            TableEntry entry, Bytes key, LockMode mode, boolean ifUnchanged) {
        return readStep(
                true,
                () -> {
                    requireWritable();
                    TableBuffer table = buffer.of(entry);
                    return table.isLocked(key, mode)
                            ? Promise.of(true)
                            : (ifUnchanged
                                            ? reads.tryLockUnchanged(table, key, mode)
                                            : reads.tryLock(table, key, mode))
                                    .map(unused -> table.isLocked(key, mode));
                });
    }

    /// Takes back one call of [#lock] for each key; see [EarlyUnlocks].
    public Promise<Nothing> undoLock(TableEntry entry, Collection<Bytes> keys) {
        return step(() -> new EarlyUnlocks(buffer, locks, kept).undo(buffer.of(entry), keys));
    }

    public long lockMark() {
        return buffer.lockMark();
    }

    /// See [EarlyUnlocks#forget].
    public Promise<Nothing> forgetLocks(TableEntry entry, Collection<Bytes> keys) {
        return step(() -> new EarlyUnlocks(buffer, locks, kept).forget(buffer.of(entry), keys));
    }

    /// See [EarlyUnlocks#weaken].
    public Promise<Nothing> weakenLocks(TableEntry entry, Collection<Bytes> keys) {
        return step(() -> new EarlyUnlocks(buffer, locks, kept).weaken(buffer.of(entry), keys));
    }

    /// Takes back the locks since this result of [#lockMark].
    public Promise<Nothing> undoLocksSince(long mark) {
        return step(() -> new EarlyUnlocks(buffer, locks, kept).undoSince(mark));
    }

    /// Locks a key again, in case its lock has ended with its leader. A conflict if the row has
    /// changed meanwhile; without this only the commit would say so.
    public Promise<LockedRows> confirmLock(TableEntry entry, Bytes key) {
        Locking locking = new Locking(LockMode.EXCLUSIVE, WaitPolicy.WAIT);
        return readStep(
                true, () -> reads.fetch(buffer.of(entry), List.of(key), Optional.of(locking)));
    }

    /// [#confirmLock] for all keys that the transaction has locked in the table.
    public Promise<Nothing> confirmLocks(TableEntry entry) {
        return readStep(true, () -> reads.lockAgain(buffer.of(entry)));
    }

    private static Map<Bytes, Row> rowsOf(
            TableBuffer table, Collection<Bytes> keys, Map<Bytes, Row> stored) {
        Map<Bytes, Row> rows = new LinkedHashMap<>();
        for (Bytes key : keys)
            (table.knows(key) ? table.rowOf(key) : Optional.ofNullable(stored.get(key)))
                    .ifPresent(row -> rows.put(key, row));
        return rows;
    }

    /// At most `limit` rows in [from, until), from the `more` of the previous page on. A page is
    /// empty only at the end. `isRequired`: the commit checks the page at every isolation level.
    public Promise<ScanPage> scan(
            TableEntry entry, Bytes from, Bytes until, int limit, Bytes more, boolean isRequired) {
        return readStep(
                more.isEmpty(),
                () -> {
                    TableBuffer table = buffer.of(entry);
                    if (limit < 1)
                        throw new TransactionFailure(
                                ErrorCode.MALFORMED,
                                "the limit of a scan must be at least 1, not " + limit);
                    if (!until.isEmpty() && from.compareTo(until) >= 0)
                        return Promise.of(new ScanPage(List.of(), Bytes.EMPTY));
                    ArrayDeque<Bytes> starts =
                            new ArrayDeque<>(
                                    List.of(
                                            more.isEmpty()
                                                            && entry.policy().partitioning()
                                                                    == Partitioning.RANGE
                                                    ? from
                                                    : more));
                    return Promise.repeat(() ->
                            page(
                                            table,
                                            new RowsToRead.Page(
                                                    new KeyRange(from, until),
                                                    starts.remove(),
                                                    limit),
                                            isRequired)
                                    .map(page -> {
                                        starts.add(page.more());
                                        return page.rows().isEmpty() && !page.more().isEmpty()
                                                ? Optional.empty()
                                                : Optional.of(page);
                                    }));
                });
    }

    private Promise<ScanPage> page(TableBuffer table, RowsToRead.Page asked, boolean isRequired) {
        return reads.page(table, asked, lockingFrom(RUN_THAT_LOCKS_SCANS), isRequired)
                .then(page -> staged.over(table, asked, page));
    }

    /// Asks for a part of a scan without waiting for it. Other steps may follow before it is taken.
    public Promise<PendingPart> startPart(TableEntry entry, RowsToRead.Part part) {
        return readStep(false, () -> PendingPart.start(requests, reads, buffer.of(entry), part));
    }

    /// Empty if the part must be started again. If it is declined, [#scan] must read its range.
    public Promise<Optional<TransactionResult.PartRead>> takePart(PendingPart part) {
        return readStep(false, () -> part.take(run >= RUN_THAT_LOCKS_SCANS));
    }

    private Optional<Locking> lockingFrom(int firstRun) {
        return run >= firstRun ? Locking.SHARED : Optional.empty();
    }

    /// Buffers a put or a delete.
    public void write(TableEntry entry, Mutation write) {
        requireReady();
        requireWritable();
        try {
            buffer.write(buffer.of(entry), write);
        } catch (TransactionFailure e) {
            throw failed(e);
        }
    }

    /// Whether the buffer has more than so many writes, locks or reads, or takes much memory.
    public boolean isLargerThan(int rows) {
        return buffer.isLargerThan(rows);
    }

    /// Moves the buffer to the shards, in steps of at most `stepRows`. Then it adds the `hidden`
    /// writes, which reads and locks do not see before [#showHidden]. A failure ends the
    /// transaction.
    public Promise<Nothing> stage(TableEntry entry, List<Mutation> hidden, int stepRows) {
        return step(() -> {
            requireWritable();
            if (staging == null)
                staging = new StagingSender(requests, buffer, locks, reads, stepRows);
            StagingSender sender = staging;
            Promise<Nothing> result = Promise.from(() -> sender.stage(buffer.of(entry), hidden));
            result.whenDone(
                    unused -> {},
                    failure ->
                            end(
                                    alreadyEnded(
                                            "was rolled back, because its writes could not be staged")));
            return result;
        });
    }

    /// The hidden writes of those keys that have one; empty for a deletion.
    public Promise<Map<Bytes, Optional<Row>>> hiddenWrites(
            TableEntry entry, Collection<Bytes> keys) {
        return step(() -> staged.hidden(buffer.of(entry), keys));
    }

    public void showHidden() {
        requireReady();
        buffer.showHidden();
    }

    /// Makes a commit that writes fail unless the key has this version; zero means no row.
    public void requireVersion(TableEntry entry, Bytes key, HybridTime version) {
        requireReady();
        TableBuffer table = buffer.of(entry);
        if (buffer.remembersAllReads() && table.requiredKeys.add(new KeyRead(key, version)))
            buffer.countRead();
    }

    /// Leaves an earlier read out of all checks, unless the key is written or locked.
    public void forgetRead(TableEntry entry, Bytes key) {
        requireReady();
        TableBuffer table = buffer.of(entry);
        if (table.knows(key)) return;
        table.versions.remove(key);
        table.earlierVersions.remove(key);
    }

    /// For any thread.
    public SnapshotInUse snapshotInUse() {
        return reads.inUse;
    }

    public long heapBytes() {
        return buffer.heapBytes();
    }

    public boolean writesOrLocks() {
        return buffer.writesOrLocks();
    }

    public Savepoint savepoint() {
        requireReady();
        return new Savepoint(buffer);
    }

    /// Undoes the later writes. Later reads and locks stay, since the program has seen their
    /// results.
    public void rollbackTo(Savepoint savepoint) {
        requireReady();
        try {
            savepoint.restore(buffer);
        } catch (TransactionFailure e) {
            throw failed(e);
        }
    }

    /// See [io.capstan.core.request.CommitRequest#clearsUntil].
    public void clearUntil(Bytes end) {
        buffer.clearsUntil = Optional.of(end);
    }

    /// The commit takes those whose rules it meets. The cluster's version must have them.
    public void allow(CommitShortcuts shortcuts) {
        requests.shortcuts = shortcuts;
    }

    public boolean locksAbsentKey() {
        return buffer.tables().stream().anyMatch(TableBuffer::locksAbsentKey);
    }

    public boolean reliesOnExpiringRow() {
        return buffer.writesOrLocks() && reads.nearExpiry().isPresent();
    }

    /// Makes the commit fail unless it is decided before those rows expire.
    public void checkExpiries() {
        requests.latestStep = reads.nearExpiry().map(time -> time.plusMillis(-1));
    }

    /// Tells [LockMode#KEY_SHARED] the values with which a transaction has replaced a row that it
    /// deleted.
    public void recognizeReplacements(Predicate<Bytes> test) {
        reads.isReplacement = test;
    }

    /// Makes the commit fail if a lock on an absent key was lost.
    public void checkAbsentLocks() {
        buffer.checkAbsentLocks();
    }

    /// Ends the transaction, whatever the result. Gives the commit timestamp.
    public Promise<HybridTime> commit() {
        return commit(CommitProtocol.TWO_PHASE);
    }

    public Promise<HybridTime> commit(CommitProtocol protocol) {
        return step(() -> {
            committing = true;
            return (kept.isEmpty()
                            ? send(protocol)
                            : kept.confirm(reads).then(unused -> send(protocol)))
                    .map(time -> {
                        end(alreadyEnded("has committed"));
                        return time;
                    });
        });
    }

    private Promise<HybridTime> send(CommitProtocol protocol) {
        return staging != null && staging.hasStaged()
                ? staging.commit(protocol)
                : new CommitSender(requests, buffer, locks, reads, protocol).commit();
    }

    /// Discards the writes and releases the locks. Does nothing once a commit has begun.
    public void rollback() {
        if (!committing && ended == null) end(alreadyEnded("was rolled back"));
    }

    /// Completes when the leaders have released the locks of a transaction that has ended.
    public Promise<Nothing> locksReleased() {
        return released;
    }

    private static TransactionFailure alreadyEnded(String how) {
        return new TransactionFailure(
                ErrorCode.TRANSACTION_ENDED, "the transaction " + how + "; begin a new one");
    }

    private void end(TransactionFailure why) {
        if (ended != null) return;
        ended = why;
        reads.inUse.end();
        released = locks.release(List.of());
    }

    private <T> Promise<T> readStep(boolean startsStatement, Supplier<Promise<T>> read) {
        return step(() -> {
            if (startsStatement && !reads.hasStatements) reads.beginStatement();
            if (previousRun.isEmpty()) return read.get();
            List<TableBuffer> toReserve = previousRun;
            previousRun = List.of();
            return Promise.forEach(
                            toReserve, table -> reads.reserve(table.table, table.writtenKeys()))
                    .then(unused -> read.get());
        });
    }

    private <T> Promise<T> step(Supplier<Promise<T>> step) {
        try {
            requireReady();
        } catch (TransactionFailure e) {
            return Promise.failed(e);
        }
        busy = true;
        Promise<T> result = Promise.from(step);
        // The first consumer, so the step has ended when the caller hears of it.
        result.whenDone(
                unused -> endStep(),
                failure -> {
                    endStep();
                    if (failure instanceof TransactionFailure known) failed(known);
                    else end(alreadyEnded("has ended with an internal error"));
                });
        return result;
    }

    private void endStep() {
        busy = false;
        reads.ahead.wanted = Optional.empty();
    }

    /// Ends the transaction if it cannot go on after this failure.
    private TransactionFailure failed(TransactionFailure failure) {
        boolean isTooLarge =
                failure.outcome() instanceof Refusal refused
                        && refused.code() == ErrorCode.TRANSACTION_TOO_LARGE;
        if (committing
                || isTooLarge
                || (failure.isRetryable() && !requests.onlyHoldsLocks)
                || requests.isExpired()) end(failure);
        return failure;
    }

    private void requireReady() {
        if (busy)
            throw new TransactionFailure(
                    ErrorCode.MALFORMED,
                    "another step of the transaction is still running; wait for its result");
        if (ended == null && requests.isExpired()) end(requests.expired());
        if (ended != null) throw ended;
    }

    private void requireWritable() {
        if (requests.options.readOnly())
            throw new TransactionFailure(
                    ErrorCode.MALFORMED,
                    "a read-only transaction cannot write or lock; begin it without that option");
    }
}
