package io.capstan.client.transaction;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult.RowsRead;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.core.transaction.WaitPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads for one run of a transaction, remembers what it read, and keeps its snapshot.
///
/// Invariant: above READ COMMITTED, all reads are those of the time `snapshot`. A lock that finds a
/// newer row moves the snapshot forward, but only if nothing read so far has changed.
final class TransactionReads {
    /// The lock that a read takes.
    record Locking(LockMode mode, WaitPolicy policy) {
        static final Optional<Locking> SHARED =
                Optional.of(new Locking(LockMode.SHARED, WaitPolicy.WAIT));
    }

    private static final class KeptKeys {
        final Map<Bytes, Row> present = new TreeMap<>();
        final List<Bytes> skipped = new ArrayList<>();
        boolean hasChanged;
    }

    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(1);

    /// A kept row with more versions since the snapshot is a conflict.
    private static final int MAX_KEPT_VERSIONS = 32;

    /// Whether a value is that of a new row, although its key had one just before.
    Predicate<Bytes> isReplacement = value -> false;

    private final TransactionRequests requests;
    private final TransactionBuffer buffer;
    private final TransactionLocks locks;
    private final TransactionOptions options;

    /// Zero until the first read chooses it.
    private HybridTime snapshot = HybridTime.ZERO;

    private HybridTime latestRead = HybridTime.ZERO;
    private boolean snapshotUsedCommitWait;

    /// Zero unless a snapshot is [held][HeldSnapshot].
    private HybridTime oldestHeld = HybridTime.ZERO;

    /// Under READ COMMITTED, a transaction that only locks never reads as of its snapshot.
    private boolean readsAtSnapshot;

    final SnapshotInUse inUse = new SnapshotInUse();
    final FreshReads fresh;
    final RowsReadAhead ahead = new RowsReadAhead();
    final LeasedReads leased = new LeasedReads();

    /// Whether the program marks its statements. A lock then leaves their snapshot where it is.
    boolean hasStatements;

    boolean locksMayMoveSnapshot = true;

    TransactionReads(
            TransactionRequests requests, TransactionBuffer buffer, TransactionLocks locks) {
        this.requests = requests;
        this.buffer = buffer;
        this.locks = locks;
        options = requests.options;
        fresh = new FreshReads(requests, this);
        if (options.staleness().isPositive())
            snapshot =
                    HybridTime.ofMillis(
                            Math.max(
                                    1,
                                    requests.attempt().transaction().startMillis()
                                            - options.staleness().toMillis()));
    }

    void pin(HybridTime time) {
        fresh.want(null);
        snapshot = time;
        snapshotUsedCommitWait = true;
    }

    boolean hasSnapshot() {
        return !snapshot.equals(HybridTime.ZERO);
    }

    /// Whether it has a snapshot whose versions the shards keep.
    boolean holdsSnapshot() {
        return readsAtSnapshot && hasSnapshot();
    }

    HybridTime snapshot() {
        return snapshot;
    }

    HybridTime latestRead() {
        return latestRead;
    }

    boolean usesCommitWait() {
        requests.touchedCommitWaitTable |= buffer.hasCommitWaitTable();
        return options.commitWait()
                || (requests.touchedCommitWaitTable && options.staleness().isZero());
    }

    boolean isReadCommitted() {
        return options.isolation() == Isolation.READ_COMMITTED;
    }

    /// Then a lock need not find out whether its rows differ from those of the snapshot.
    private boolean keepsStatementSnapshot() {
        return isReadCommitted() && hasStatements;
    }

    void beginStatement() {
        ahead.forget();
        if (isReadCommitted() && options.staleness().isZero()) {
            snapshot = HybridTime.ZERO;
            fresh.uncertainty = new Uncertainty();
        }
        publishSnapshot();
    }

    HeldSnapshot hold() {
        HeldSnapshot held =
                new HeldSnapshot(snapshot, snapshotUsedCommitWait, oldestHeld, fresh.uncertainty);
        if (oldestHeld.equals(HybridTime.ZERO)) oldestHeld = snapshot;
        return held;
    }

    void resume(HeldSnapshot held) {
        snapshot = held.time;
        fresh.uncertainty = held.uncertainty;
        snapshotUsedCommitWait = held.usedCommitWait;
        oldestHeld = held.oldestAround;
        publishSnapshot();
    }

    /// The committed rows of these keys at that time. No commit checks them.
    Promise<Map<Bytes, Row>> fetchAt(ReadTime time, TableBuffer table, Collection<Bytes> keys) {
        Map<Bytes, Row> found = new LinkedHashMap<>();
        TreeSet<Bytes> missing = new TreeSet<>(keys);
        return Promise.repeat(() -> {
            if (missing.isEmpty()) return Promise.of(Optional.of(found));
            TransactionQuery.Read query =
                    new TransactionQuery.Read(
                            new RowsToRead.Keys(takeBatch(missing)), time, Optional.empty());
            return requests.read(table.table.id(), query)
                    .map(outcome -> {
                        RowsRead read = (RowsRead) done(outcome).result();
                        read.rows().forEach(row -> found.put(row.key(), row));
                        missing.addAll(read.unread());
                        return Optional.empty();
                    });
        });
    }

    /// Announces a read as of the snapshot. False if a read must first choose that.
    boolean useSnapshot() {
        readsAtSnapshot = true;
        publishSnapshot();
        return hasSnapshot() && (snapshotUsedCommitWait || !usesCommitWait());
    }

    /// Whether a commit, or a move of the snapshot, may check the pages of scans.
    boolean checksPages() {
        return !isReadCommitted() || options.linearizable();
    }

    void remember(TableBuffer table, PageRead page) {
        if (buffer.countRead()) table.pages.add(page);
    }

    private void publishSnapshot() {
        publish(snapshot);
    }

    private void publish(HybridTime time) {
        if (readsAtSnapshot) inUse.set(oldestHeld.equals(HybridTime.ZERO) ? time : oldestHeld);
    }

    /// The committed rows of these keys, in as many requests as they need.
    Promise<LockedRows> fetch(
            TableBuffer table, Collection<Bytes> keys, Optional<Locking> locking) {
        LockedRows found = new LockedRows(new LinkedHashMap<>(), new ArrayList<>());
        if (keys.isEmpty()) return Promise.of(found);
        TreeSet<Bytes> missing = new TreeSet<>(keys);
        return Promise.repeat(() -> {
            List<Bytes> asked = takeBatch(missing);
            return read(
                            table,
                            new RowsToRead.Keys(asked),
                            locking,
                            read -> {
                                read.rows().forEach(row -> found.rows().put(row.key(), row));
                                found.skipped().addAll(read.skipped());
                                missing.addAll(read.unread());
                                if (options.readOnly() && !checksPages()) return;
                                for (Bytes key : asked)
                                    if (!missing.contains(key) && !read.skipped().contains(key))
                                        remember(table, key, found.rows().get(key));
                            })
                    .map(unused -> missing.isEmpty() ? Optional.of(found) : Optional.empty());
        });
    }

    /// [#fetch] with a lock. [LockMode#KEY_SHARED] lets others change a row, so under snapshot
    /// isolation a snapshot that cannot move is no conflict: its rows serve, unless one is gone.
    Promise<LockedRows> lock(TableBuffer table, List<Bytes> keys, Locking locking) {
        if (locking.mode() != LockMode.KEY_SHARED
                || options.isolation() != Isolation.SNAPSHOT
                || !hasSnapshot()) return fetch(table, keys, Optional.of(locking));
        return keep(table.table, keys, locking.policy(), snapshot)
                .then(newest ->
                        (newest.hasChanged ? canMoveSnapshot() : Promise.of(false))
                                .then(moves ->
                                        moves
                                                ? fetch(table, keys, Optional.of(locking))
                                                : fetchKept(table, keys, newest)));
    }

    private Promise<LockedRows> fetchKept(TableBuffer table, List<Bytes> keys, KeptKeys newest) {
        return fetch(table, keys, Optional.empty())
                .then(seen -> {
                    newest.skipped.forEach(seen.rows()::remove);
                    return Promise.forEach(
                                    seen.rows().values(),
                                    row ->
                                            requireOnlyUpdated(
                                                    table, row, newest.present.get(row.key()), 0))
                            .map(unused -> new LockedRows(seen.rows(), newest.skipped));
                });
    }

    /// Walks back through the versions of a key, until it reaches the one of the snapshot.
    private Promise<Nothing> requireOnlyUpdated(
            TableBuffer table, Row seen, @Nullable Row later, int versions) {
        if (later != null && !later.version().isAfter(snapshot)) return Promise.of(Nothing.NOTHING);
        if (later == null
                || versions == MAX_KEPT_VERSIONS
                || (isReplacement.test(later.value()) && !later.value().equals(seen.value())))
            throw conflict("a locked row");
        var before =
                new TransactionQuery.Read(
                        new RowsToRead.Keys(List.of(seen.key())),
                        ReadTime.exactly(new HybridTime(later.version().value() - 1)),
                        Optional.empty());
        return requests.read(table.table.id(), before)
                .then(outcome ->
                        requireOnlyUpdated(
                                table,
                                seen,
                                ((RowsRead) done(outcome).result())
                                        .rows().stream().findFirst().orElse(null),
                                versions + 1));
    }

    /// When the first checked row expires, if that can be before the commit is decided.
    Optional<HybridTime> nearExpiry() {
        HybridTime first = null;
        for (TableBuffer table : buffer.tables()) {
            HybridTime its = table.firstExpiry(requests.checksAllReads()).orElse(null);
            if (its != null && (first == null || first.isAfter(its))) first = its;
        }
        return Optional.ofNullable(first)
                .filter(time ->
                        time.millis() - latestRead.millis()
                                < options.deadline().plus(CLOCK_MARGIN).toMillis());
    }

    private Promise<Boolean> canMoveSnapshot() {
        if (!locksMayMoveSnapshot) return Promise.of(false);
        return Promise.from(() -> recheck(latestRead))
                .map(unused -> true)
                .recover(TransactionFailure.class, unused -> Promise.of(false));
    }

    /// Takes each lock in the table again, in the mode that it has.
    Promise<Nothing> lockAgain(TableBuffer table) {
        Map<LockMode, List<Bytes>> keys = new TreeMap<>();
        table.locked.forEach((key, held) ->
                keys.computeIfAbsent(held.mode(), unused -> new ArrayList<>()).add(key));
        return Promise.forEach(
                List.copyOf(keys.entrySet()),
                same ->
                        fetch(
                                        table,
                                        same.getValue(),
                                        Optional.of(new Locking(same.getKey(), WaitPolicy.WAIT)))
                                .map(unused -> Nothing.NOTHING));
    }

    static List<Bytes> takeBatch(SortedSet<Bytes> keys) {
        if (keys.size() <= Command.MAX_PARTS) {
            List<Bytes> all = List.copyOf(keys);
            keys.clear();
            return all;
        }
        List<Bytes> batch = new ArrayList<>();
        while (!keys.isEmpty() && batch.size() < Command.MAX_PARTS) batch.add(keys.removeFirst());
        return batch;
    }

    private void remember(TableBuffer table, Bytes key, @Nullable Row row) {
        HybridTime version = row == null ? HybridTime.ZERO : row.version();
        HybridTime before = table.versions.get(key);
        if (before != null && !before.equals(version) && (!isReadCommitted() || table.knows(key)))
            throw conflict("key " + key);
        if (before == null && !buffer.countRead()) return;
        table.versions.put(key, version);
        if (row != null && row.expires()) table.keyExpiries.put(key, row.expiry());
        else if (before != null) table.keyExpiries.remove(key);
    }

    /// Locks keys for writing without reading them, so that a commit need not compete for them.
    Promise<Nothing> reserve(TableEntry table, List<Bytes> keys) {
        TreeSet<Bytes> missing = new TreeSet<>(keys);
        return Promise.repeat(() ->
                missing.isEmpty()
                        ? Promise.of(Optional.of(Nothing.NOTHING))
                        : locks.lock(
                                        table.id(),
                                        new RowsToRead.Keys(takeBatch(missing)),
                                        ReadTime.atLeast(latestRead),
                                        LockMode.EXCLUSIVE,
                                        WaitPolicy.WAIT,
                                        HybridTime.ZERO)
                                .map(this::done)
                                .map(unused -> Optional.empty()));
    }

    /// See [KeptRows].
    Promise<Nothing> requireKept(TableEntry table, SortedSet<Bytes> keys) {
        return keep(table, keys, WaitPolicy.SKIP_LOCKED, HybridTime.ZERO)
                .map(newest -> {
                    if (newest.present.size() < keys.size()) throw conflict("a locked row");
                    return Nothing.NOTHING;
                });
    }

    /// Locks with [LockMode#KEY_SHARED]. It is no read of the transaction, and leaves the snapshot
    /// alone.
    private Promise<KeptKeys> keep(
            TableEntry table, Collection<Bytes> keys, WaitPolicy policy, HybridTime since) {
        var kept = new KeptKeys();
        TreeSet<Bytes> missing = new TreeSet<>(keys);
        return Promise.repeat(() -> {
            if (missing.isEmpty()) return Promise.of(Optional.of(kept));
            return locks.lock(
                            table.id(),
                            new RowsToRead.Keys(takeBatch(missing)),
                            ReadTime.atLeast(latestRead),
                            LockMode.KEY_SHARED,
                            policy,
                            since)
                    .map(outcome -> {
                        RowsRead read = (RowsRead) done(outcome).result();
                        read.rows().forEach(row -> kept.present.put(row.key(), row));
                        kept.skipped.addAll(read.skipped());
                        kept.hasChanged |= read.changed();
                        missing.addAll(read.unread());
                        return Optional.empty();
                    });
        });
    }

    /// Locks a key unless somebody is in the way. It leaves the snapshot alone, so a read can be
    /// under way at the same time.
    Promise<Nothing> tryLock(TableBuffer table, Bytes key, LockMode mode) {
        return tryLock(table, key, mode, HybridTime.ZERO);
    }

    /// The same, but the lock of a row that has changed since the snapshot does not count. It is
    /// left to an ordinary request.
    Promise<Nothing> tryLockUnchanged(TableBuffer table, Bytes key, LockMode mode) {
        return useSnapshot() && fresh.isFresh(table.table.id())
                ? tryLock(table, key, mode, snapshot)
                : Promise.done();
    }

    private Promise<Nothing> tryLock(
            TableBuffer table, Bytes key, LockMode mode, HybridTime unchangedSince) {
        return locks.lock(
                        table.table.id(),
                        new RowsToRead.Keys(List.of(key)),
                        ReadTime.atLeast(latestRead),
                        mode,
                        WaitPolicy.SKIP_LOCKED,
                        unchangedSince)
                .map(outcome -> {
                    RowsRead read = (RowsRead) done(outcome).result();
                    if (!read.changed()) keepLock(table, key, mode, read);
                    return Nothing.NOTHING;
                });
    }

    /// Waits for the locks, and leaves the snapshot alone.
    Promise<Nothing> lockNewest(TableBuffer table, Collection<Bytes> keys, LockMode mode) {
        TreeSet<Bytes> missing = new TreeSet<>(keys);
        return Promise.repeat(() -> {
            if (missing.isEmpty()) return Promise.of(Optional.of(Nothing.NOTHING));
            List<Bytes> asked = takeBatch(missing);
            return locks.lock(
                            table.table.id(),
                            new RowsToRead.Keys(asked),
                            ReadTime.atLeast(latestRead),
                            mode,
                            WaitPolicy.WAIT,
                            HybridTime.ZERO)
                    .map(outcome -> {
                        RowsRead read = (RowsRead) done(outcome).result();
                        missing.addAll(read.unread());
                        Map<Bytes, Row> found = new TreeMap<>();
                        read.rows().forEach(row -> found.put(row.key(), row));
                        for (Bytes key : asked)
                            if (!missing.contains(key)) keepLock(table, key, mode, found.get(key));
                        return Optional.empty();
                    });
        });
    }

    /// [#tryLock] as the read that chooses the snapshot.
    Promise<RowsRead> tryLockFirst(TableBuffer table, Bytes key, LockMode mode) {
        return read(
                table,
                new RowsToRead.Keys(List.of(key)),
                Optional.of(new Locking(mode, WaitPolicy.SKIP_LOCKED)),
                read -> keepLock(table, key, mode, read));
    }

    private void keepLock(TableBuffer table, Bytes key, LockMode mode, RowsRead read) {
        if (!read.skipped().isEmpty() || !read.unread().isEmpty()) return;
        keepLock(table, key, mode, read.rows().isEmpty() ? null : read.rows().getFirst());
    }

    private void keepLock(TableBuffer table, Bytes key, LockMode mode, @Nullable Row row) {
        remember(table, key, row);
        buffer.lock(table, key, new TableBuffer.LockedRow(mode, Optional.ofNullable(row)));
    }

    /// It is no read of the transaction, and leaves the snapshot alone.
    Promise<RowsRead> takeTickets(TableId table, Bytes key, int count) {
        var query =
                new TransactionQuery.Read(
                        new RowsToRead.Keys(List.of(key)),
                        ReadTime.atLeast(latestRead),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(new ReadExtra.TakeTickets(count)));
        return requests.read(table, query).map(outcome -> (RowsRead) done(outcome).result());
    }

    /// One page of one shard. `isRequired`: the commit checks it at every isolation level.
    Promise<ScanPage> page(
            TableBuffer table,
            RowsToRead.Page page,
            Optional<Locking> locking,
            boolean isRequired) {
        return read(
                        table,
                        page,
                        locking,
                        read -> {
                            PageRead covered = read.page().orElseThrow();
                            if (isReadCommitted() && !isRequired && !options.linearizable()) return;
                            if (!buffer.countRead()) return;
                            table.pages.add(covered);
                            read.rows().stream()
                                    .filter(Row::expires)
                                    .map(Row::expiry)
                                    .min(Comparator.naturalOrder())
                                    .ifPresent(first -> table.pageExpiries.put(covered, first));
                            if (isRequired) table.requiredPages.add(covered);
                        })
                .map(read ->
                        table.withWrites(read.rows(), read.page().orElseThrow(), page.limit()));
    }

    private Promise<RowsRead> read(
            TableBuffer table,
            RowsToRead target,
            Optional<Locking> locking,
            Consumer<RowsRead> remember) {
        if (fresh.mustSettleBefore(table.table, locking.isPresent()))
            return fresh.settle().then(unused -> read(table, target, locking, remember));
        readsAtSnapshot |= locking.isEmpty() || !isReadCommitted();
        publishSnapshot();
        TableId id = table.table.id();
        boolean waits = usesCommitWait();
        boolean keepsSnapshot = hasSnapshot() && (snapshotUsedCommitWait || !waits);
        ReadTime newest =
                keepsSnapshot
                        ? ReadTime.atLeast(latestRead)
                        : waits
                                ? new ReadTime(ReadTime.Choice.LATEST_POSSIBLE, latestRead)
                                : fresh.first(id, latestRead);
        Promise<Outcome.Done> answer =
                locking.isPresent()
                        ? locks.lock(
                                        id,
                                        target,
                                        newest,
                                        locking.get().mode(),
                                        locking.get().policy(),
                                        keepsStatementSnapshot() ? HybridTime.ZERO : snapshot,
                                        ahead.wanted)
                                .map(outcome -> ahead.keep(id, newest, done(outcome)))
                        : fresh.read(
                                table.table,
                                target,
                                keepsSnapshot ? ReadTime.exactly(snapshot) : newest);
        return answer.then(done -> {
            RowsRead read = (RowsRead) done.result();
            if (locking.isPresent()) fresh.chosenBy(table.table, read);
            if (!hasSnapshot()) publish(done.stamp());
            // Each shard answers a lock at a time of its own.
            boolean hasOtherTimes =
                    buffer.hasReads() || (locking.isPresent() && read.positions().size() > 1);
            remember.accept(read);
            if (keepsSnapshot && keepsStatementSnapshot()) return Promise.of(read);
            if (keepsSnapshot && !read.changed()) return Promise.of(read);
            if (keepsSnapshot && !locksMayMoveSnapshot) throw conflict("a locked row");
            snapshot = done.stamp();
            snapshotUsedCommitWait = waits;
            return hasOtherTimes && !isReadCommitted()
                    ? recheck(snapshot).map(unused -> read)
                    : Promise.of(read);
        });
    }

    /// Under READ COMMITTED the caller has checked the statement's reads.
    Promise<Nothing> moveSnapshot(HybridTime later) {
        snapshot = later;
        return isReadCommitted() ? Promise.done() : recheck(snapshot);
    }

    /// Checks that everything read so far is the same in the new snapshot. Whatever prevents that
    /// counts as a conflict, because the transaction cannot go on.
    private Promise<Nothing> recheck(HybridTime time) {
        if (!buffer.remembersAllReads() || buffer.forgotEarlierReads())
            throw new TransactionFailure(
                    ErrorCode.TRANSACTION_CONFLICT,
                    "a locked row or table is newer than the transaction's snapshot, and the transaction has read too much to move that; run it again, and lock before you read");
        List<CommitRequest.TablePart> reads =
                buffer.tables().stream()
                        .map(table -> new CommitRequest.TablePart(table.table.id(), table.reads()))
                        .toList();
        return Promise.forEach(
                PartSplitter.split(reads, TransactionLimits.MAX_PART_ROWS).stream()
                        .flatMap(List::stream)
                        .toList(),
                part -> recheck(time, part));
    }

    private Promise<Nothing> recheck(HybridTime time, CommitRequest.TablePart part) {
        var earlier = new RowsToRead.Recheck(part.rows().keyReads(), part.rows().pageReads());
        return isSameAt(time, part.table(), earlier)
                .map(isSame -> {
                    if (!isSame) throw conflict("a row");
                    return Nothing.NOTHING;
                });
    }

    /// False also if a shard does not answer.
    Promise<Boolean> isSameAt(HybridTime time, TableId table, RowsToRead.Recheck earlier) {
        RowsToRead.Recheck rest = leased.rest(table, earlier, time);
        if (rest.keys().isEmpty() && rest.pages().isEmpty() && !earlier.keys().isEmpty())
            return Promise.of(true);
        return requests.read(
                        table,
                        new TransactionQuery.Read(rest, ReadTime.exactly(time), Optional.empty()))
                .map(outcome ->
                        outcome instanceof Outcome.Done done
                                && done.result() instanceof RowsRead read
                                && !read.changed());
    }

    Outcome.Done done(NodeOutcome outcome) {
        if (outcome instanceof Outcome.Done done) {
            latestRead = HybridTime.max(latestRead, done.stamp());
            return done;
        }
        if (requests.isExpired()) throw requests.expired();
        if (outcome instanceof Outcome.Unknown unknown)
            throw new TransactionFailure(ErrorCode.NO_ANSWER, unknown.reason());
        throw new TransactionFailure(outcome);
    }

    private static TransactionFailure conflict(String what) {
        return new TransactionFailure(
                ErrorCode.TRANSACTION_CONFLICT,
                what + " changed after the transaction read it; run the transaction again");
    }
}
