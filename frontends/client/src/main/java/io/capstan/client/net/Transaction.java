package io.capstan.client.net;

import static io.capstan.client.net.CapstanClient.await;

import io.capstan.client.transaction.HeldSnapshot;
import io.capstan.client.transaction.LeasedRow;
import io.capstan.client.transaction.LockedRows;
import io.capstan.client.transaction.PendingPart;
import io.capstan.client.transaction.Savepoint;
import io.capstan.client.transaction.ScanPage;
import io.capstan.client.transaction.SnapshotFreshness;
import io.capstan.client.transaction.SnapshotInUse;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.WaitGroup;
import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.WaitPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An open transaction over any tables with `replication=raft`. It sees its own writes; others see
/// all of them at its commit, or none. Closing it without a commit rolls it back.
///
/// Run one step at a time. A step that fails throws a [CapstanException]. A conflict, a deadlock,
/// an exceeded limit or deadline, and any failure of the commit end the transaction. After other
/// failures, such as that of a `NOWAIT` lock, it can go on.
public final class Transaction implements AutoCloseable {
    private final Transactions transactions;
    private final EventLoopPort port;
    private final TransactionCore core;
    private volatile @Nullable CommitProtocol protocol;
    private volatile @Nullable CommitShortcuts shortcuts;
    private volatile boolean hasOwnLocks;
    private volatile @Nullable CompletionStage<HybridTime> commit;

    Transaction(Transactions transactions, EventLoopPort port, TransactionCore core) {
        this.transactions = transactions;
        this.port = port;
        this.core = core;
    }

    /// The id for `capstan txn show`. It stays the same through automatic retries.
    public TransactionId id() {
        return port.call(core::id);
    }

    public Optional<Row> get(Table table, Bytes key) {
        return Optional.ofNullable(getAll(table, List.of(key)).get(key));
    }

    /// The rows of those keys that have one, read from all their shards at once.
    public Map<Bytes, Row> getAll(Table table, Collection<Bytes> keys) {
        return await(getAllAsync(table, keys));
    }

    public CompletionStage<Map<Bytes, Row>> getAllAsync(Table table, Collection<Bytes> keys) {
        List<Bytes> copy = List.copyOf(keys);
        return port.start(() -> core.get(table.entry(), copy));
    }

    /// Locks the key exclusively, waiting for it if necessary, and returns its newest row.
    public Optional<Row> getForUpdate(Table table, Bytes key) {
        return Optional.ofNullable(
                lock(table, List.of(key), LockMode.EXCLUSIVE, WaitPolicy.WAIT).rows().get(key));
    }

    /// Locks the keys until the transaction ends, whether they have rows or not.
    public LockedRows lock(Table table, Collection<Bytes> keys, LockMode mode, WaitPolicy policy) {
        return await(lockAsync(table, keys, mode, policy));
    }

    public CompletionStage<LockedRows> lockAsync(
            Table table, Collection<Bytes> keys, LockMode mode, WaitPolicy policy) {
        hasOwnLocks = true;
        return lockRowsAsync(table, keys, mode, policy);
    }

    /// For SQL, where a key without a row promises no lock: the commit only checks that it is still
    /// absent.
    @Internal
    public CompletionStage<LockedRows> lockRowsAsync(
            Table table, Collection<Bytes> keys, LockMode mode, WaitPolicy policy) {
        List<Bytes> copy = List.copyOf(keys);
        return port.start(() -> core.lock(table.entry(), copy, mode, policy));
    }

    /// See [TransactionCore#lockNewest].
    @Internal
    public CompletionStage<LockedRows> lockNewestAsync(
            Table table, List<Bytes> keys, LockMode mode) {
        return port.start(() -> core.lockNewest(table.entry(), keys, mode));
    }

    /// See [TransactionCore#getAndTryLock].
    @Internal
    public CompletionStage<Map<Bytes, Row>> getAndTryLockAsync(
            Table table, List<Bytes> keys, Bytes toLock, LockMode mode) {
        return port.start(() -> core.getAndTryLock(table.entry(), keys, toLock, mode));
    }

    /// See [TransactionCore#readAhead].
    @Internal
    public void readAhead(ReadExtra.RelatedRows related) {
        port.run(() -> core.readAhead(related));
    }

    /// See [TransactionCore#useLease].
    @Internal
    public void useLease(LeasedRow lease) {
        port.run(() -> core.useLease(lease));
    }

    /// See [TransactionCore#takeTickets].
    @Internal
    public CompletionStage<TransactionResult.RowsRead> takeTicketsAsync(
            Table table, Bytes key, int count) {
        return port.start(() -> core.takeTickets(table.entry(), key, count));
    }

    /// See [TransactionCore#clearUntil].
    @Internal
    public void clearUntil(Bytes end) {
        port.run(() -> core.clearUntil(end));
    }

    /// See [TransactionCore#unlock].
    @Internal
    public CompletionStage<?> unlockAsync() {
        return port.start(core::unlock);
    }

    /// See [TransactionCore#lockAhead].
    @Internal
    public CompletionStage<Boolean> lockAheadAsync(Table table, Bytes key, LockMode mode) {
        return lockAheadAsync(table, key, mode, false);
    }

    /// See [TransactionCore#lockAhead].
    @Internal
    public CompletionStage<Boolean> lockAheadAsync(
            Table table, Bytes key, LockMode mode, boolean ifUnchanged) {
        return port.start(() -> core.lockAhead(table.entry(), key, mode, ifUnchanged));
    }

    /// See [TransactionCore#undoLock].
    @Internal
    public CompletionStage<?> undoLockAsync(Table table, List<Bytes> keys) {
        return port.start(() -> core.undoLock(table.entry(), keys));
    }

    /// See [TransactionCore#forgetLocks].
    @Internal
    public CompletionStage<?> forgetLocksAsync(Table table, List<Bytes> keys) {
        return port.start(() -> core.forgetLocks(table.entry(), keys));
    }

    /// See [TransactionCore#weakenLocks].
    @Internal
    public CompletionStage<?> weakenLocksAsync(Table table, List<Bytes> keys) {
        return port.start(() -> core.weakenLocks(table.entry(), keys));
    }

    /// See [TransactionCore#undoLocksSince].
    @Internal
    public CompletionStage<?> undoLocksSinceAsync(long mark) {
        return port.start(() -> core.undoLocksSince(mark));
    }

    /// See [TransactionCore#lockMark].
    @Internal
    public long lockMark() {
        return port.call(core::lockMark);
    }

    /// See [TransactionCore#waitWith].
    @Internal
    public void waitWith(WaitGroup group) {
        port.run(() -> core.waitWith(group));
    }

    /// See [TransactionCore#holdFor].
    @Internal
    public void holdFor(WaitGroup group, boolean holds) {
        core.holdFor(group, holds);
    }

    /// See [TransactionCore#recognizeReplacements].
    @Internal
    public void recognizeReplacements(Predicate<Bytes> test) {
        port.run(() -> core.recognizeReplacements(test));
    }

    /// See [TransactionCore#onlyHoldLocks].
    @Internal
    public void onlyHoldLocks() {
        port.run(core::onlyHoldLocks);
    }

    /// See [TransactionCore#checkAbsentLocks].
    @Internal
    public void checkAbsentLocks() {
        port.run(core::checkAbsentLocks);
    }

    /// See [TransactionCore#confirmLock].
    @Internal
    public CompletionStage<LockedRows> confirmLockAsync(Table table, Bytes key) {
        return port.start(() -> core.confirmLock(table.entry(), key));
    }

    /// See [TransactionCore#confirmLocks].
    @Internal
    public CompletionStage<?> confirmLocksAsync(Table table) {
        return port.start(() -> core.confirmLocks(table.entry()));
    }

    /// Passes every row in [from, until) to `seen`; an empty `until` means no bound. Hash tables
    /// return rows in the order of their keys' hashes.
    public void scan(Table table, Bytes from, Bytes until, Consumer<Row> seen) {
        Bytes more = Bytes.EMPTY;
        do {
            ScanPage page = page(table, from, until, Query.MAX_ROWS, more);
            page.rows().forEach(seen);
            more = page.more();
        } while (!more.isEmpty());
    }

    /// All rows whose keys start with `prefix`.
    public List<Row> scanPrefix(Table table, Bytes prefix) {
        List<Row> rows = new ArrayList<>();
        scan(table, prefix, prefix.prefixEnd(), rows::add);
        return rows;
    }

    /// At most `limit` rows of a scan. `more` is that of the previous page, or empty for the first.
    public ScanPage page(Table table, Bytes from, Bytes until, int limit, Bytes more) {
        return await(pageAsync(table, from, until, limit, more));
    }

    public CompletionStage<ScanPage> pageAsync(
            Table table, Bytes from, Bytes until, int limit, Bytes more) {
        return port.start(() -> core.scan(table.entry(), from, until, limit, more, false));
    }

    /// See [TransactionCore#startPart].
    @Internal
    public CompletionStage<PendingPart> startPartAsync(Table table, RowsToRead.Part part) {
        return port.start(() -> core.startPart(table.entry(), part));
    }

    /// See [TransactionCore#takePart].
    @Internal
    public CompletionStage<Optional<TransactionResult.PartRead>> takePartAsync(PendingPart part) {
        return port.start(() -> core.takePart(part));
    }

    /// Like [#page], and a commit that writes fails if the page has changed, at every isolation
    /// level.
    public ScanPage checkedPage(Table table, Bytes from, Bytes until, int limit, Bytes more) {
        return await(port.start(() -> core.scan(table.entry(), from, until, limit, more, true)));
    }

    /// Makes a commit that writes fail unless the key has this version, without reading it.
    /// [HybridTime#ZERO] stands for no row.
    public void requireVersion(Table table, Bytes key, HybridTime version) {
        port.run(() -> core.requireVersion(table.entry(), key, version));
    }

    /// Lets the commit succeed even if this key has changed since it was read. It has no effect on
    /// a key that is written or locked.
    public void forgetRead(Table table, Bytes key) {
        port.run(() -> core.forgetRead(table.entry(), key));
    }

    /// Writes stay in the client until the commit.
    public void put(Table table, Bytes key, Bytes value) {
        write(table, new Mutation.Put(key, value));
    }

    /// Puts a value that expires `ttl` after the commit.
    public void put(Table table, Bytes key, Bytes value, Duration ttl) {
        put(table.withTtl(ttl), key, value);
    }

    public void delete(Table table, Bytes key) {
        write(table, new Mutation.Delete(key));
    }

    @Internal
    public void write(Table table, Mutation write) {
        port.run(() -> core.write(table.entry(), table.addExpiry(write)));
    }

    /// Whether the cluster's version allows [#stageAsync]. It may have to ask.
    @Internal
    public boolean canStage() {
        return transactions.canStage();
    }

    /// See [TransactionCore#isLargerThan].
    @Internal
    public boolean isLargerThan(int rows) {
        return port.call(() -> core.isLargerThan(rows));
    }

    /// See [TransactionCore#stage].
    @Internal
    public CompletionStage<?> stageAsync(Table table, List<Mutation> hidden, int stepRows) {
        return port.start(() ->
                core.stage(
                        table.entry(), hidden.stream().map(table::addExpiry).toList(), stepRows));
    }

    /// See [TransactionCore#hiddenWrites].
    @Internal
    public CompletionStage<Map<Bytes, Optional<Row>>> hiddenWritesAsync(
            Table table, List<Bytes> keys) {
        return port.start(() -> core.hiddenWrites(table.entry(), keys));
    }

    @Internal
    public void showHidden() {
        port.run(core::showHidden);
    }

    /// An estimate of the memory for its writes, locks and remembered reads.
    @Internal
    public long heapBytes() {
        return port.call(core::heapBytes);
    }

    public Savepoint savepoint() {
        return port.call(core::savepoint);
    }

    /// Undoes the writes since the savepoint. Locks are kept.
    public void rollbackTo(Savepoint savepoint) {
        port.run(() -> core.rollbackTo(savepoint));
    }

    /// Under READ COMMITTED, the reads up to the next call share a new snapshot. Without such
    /// calls, each read has its own.
    public void beginStatement() {
        port.run(core::beginStatement);
    }

    @Internal
    public void wantFresh(SnapshotFreshness freshness) {
        port.run(() -> core.wantFresh(freshness));
    }

    @Internal
    public boolean hasUnsettledSnapshot() {
        return port.call(core::hasUnsettledSnapshot);
    }

    @Internal
    public CompletionStage<?> settleSnapshotAsync() {
        return port.start(core::settleSnapshot);
    }

    @Internal
    public void forgetUnsettledReads() {
        port.run(core::forgetUnsettledReads);
    }

    /// See [TransactionCore#forbidMoveByLocks].
    @Internal
    public void forbidMoveByLocks() {
        port.run(core::forbidMoveByLocks);
    }

    /// Under READ COMMITTED, keeps the statement's snapshot while others begin inside it.
    @Internal
    public HeldSnapshot holdSnapshot() {
        return port.call(core::holdSnapshot);
    }

    /// Returns to the snapshot that was held last.
    @Internal
    public void resume(HeldSnapshot held) {
        port.run(() -> core.resume(held));
    }

    /// Its own writes over the rows of that snapshot. The commit does not check this read.
    @Internal
    public CompletionStage<Map<Bytes, Row>> getAllAtAsync(
            HeldSnapshot held, Table table, Collection<Bytes> keys) {
        List<Bytes> copy = List.copyOf(keys);
        return port.start(() -> core.getAt(held, table.entry(), copy));
    }

    /// See [TransactionCore#getUnchecked].
    @Internal
    public CompletionStage<Map<Bytes, Row>> getUncheckedAsync(
            Table table, Collection<Bytes> keys, boolean newest) {
        List<Bytes> copy = List.copyOf(keys);
        return port.start(() -> core.getUnchecked(table.entry(), copy, newest));
    }

    /// See [TransactionCore#leaveUnchecked].
    @Internal
    public void leaveUnchecked(Table table, Bytes key) {
        port.run(() -> core.leaveUnchecked(table.entry(), key));
    }

    /// Makes this time the snapshot. Only for a transaction above READ COMMITTED, before its first
    /// read. A read fails with `CAP-1202` if the versions of that time are gone. If the time comes
    /// from a faster clock, the first read waits for the client's; over 30 s ahead it is refused.
    public void readAt(HybridTime time) {
        port.run(() -> core.readAt(time));
    }

    /// The time as of which it has last read, which another transaction can [read at][#readAt].
    /// Zero before its first read. Call it while no read is running.
    public HybridTime snapshotTime() {
        return port.call(core::snapshotTime);
    }

    /// A wait for a lock fails with `CAP-1803` within 200 ms after the condition becomes true. It
    /// is evaluated on the client's thread.
    public void stopWaitingIf(BooleanSupplier condition) {
        port.run(() -> core.stopWaitingIf(condition));
    }

    /// Chooses how this transaction commits, at any time before it does. By default a small
    /// transaction in one table commits by votes, in one round, and any other by
    /// [CommitProtocol#TWO_PHASE].
    public void useCommitProtocol(CommitProtocol chosen) {
        protocol = Objects.requireNonNull(chosen, "the commit protocol is null");
    }

    /// For a caller that knows the cluster's version.
    @Internal
    public void allow(CommitShortcuts allowed) {
        shortcuts = allowed;
    }

    /// Returns the commit timestamp. If the exception [is unknown][CapstanException#isUnknown], the
    /// transaction may have committed; [Transactions#resolve] finds out. A second call gives the
    /// result of the first.
    public HybridTime commit() {
        if (port.call(core::writesOrLocks)) transactions.requireMayWait();
        return await(commitAsync());
    }

    public CompletionStage<HybridTime> commitAsync() {
        CompletionStage<HybridTime> result = commit;
        // The core repeats a failure that has ended the transaction.
        if (result == null || result.toCompletableFuture().isCompletedExceptionally())
            result = startCommit();
        commit = result;
        return result;
    }

    private CompletionStage<HybridTime> startCommit() {
        if (!port.call(() -> (hasOwnLocks && core.locksAbsentKey()) || core.reliesOnExpiringRow()))
            return sendCommit();
        return transactions
                .withStricterCommits(areChecked -> {
                    if (areChecked && hasOwnLocks) port.run(core::checkAbsentLocks);
                    if (areChecked) port.run(core::checkExpiries);
                    return sendCommit();
                })
                .whenComplete((time, failure) -> {
                    if (failure != null) port.run(core::rollback);
                });
    }

    private CompletionStage<HybridTime> sendCommit() {
        CommitProtocol chosen = protocol;
        CommitShortcuts allowed =
                Objects.requireNonNullElseGet(shortcuts, transactions::defaultShortcuts);
        port.run(() -> core.allow(chosen == null ? allowed : allowed.withoutVotes()));
        if (chosen == null || chosen == CommitProtocol.TWO_PHASE) return port.start(core::commit);
        return transactions
                .ifUnderstood(chosen, () -> port.start(() -> core.commit(chosen)))
                .whenComplete((time, failure) -> {
                    if (failure != null) port.run(core::rollback);
                });
    }

    /// Discards the writes and releases the locks; does nothing after a commit.
    public void rollback() {
        await(rollbackAsync());
    }

    public CompletionStage<?> rollbackAsync() {
        return port.start(() -> {
            core.rollback();
            return core.locksReleased();
        });
    }

    @Override
    public void close() {
        rollback();
    }

    SnapshotInUse snapshotInUse() {
        return core.snapshotInUse();
    }

    /// The next run after a conflict or a deadlock; empty if the transaction must not run again.
    Optional<CompletionStage<Transaction>> nextRun() {
        return port.call(core::canRunAgain)
                ? Optional.of(
                        port.start(core::nextRun)
                                .thenApply(next -> new Transaction(transactions, port, next)))
                : Optional.empty();
    }
}
