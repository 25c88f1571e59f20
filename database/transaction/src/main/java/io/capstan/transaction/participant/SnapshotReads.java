package io.capstan.transaction.participant;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.storage.shard.PartReader;
import io.capstan.storage.shard.PreparedParts;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.TransactionReader;
import io.capstan.storage.shard.TransactionStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Answers the reads of transactions, once the protocol has applied every entry up to their time.
///
/// A read of the newest rows first waits for the prepared writes that it finds, since their commits
/// may be acknowledged already. Then it moves its time up to that of the last applied entry. Every
/// read waits for the prepared writes that may commit at or before its time.
final class SnapshotReads {
    private final ParticipantContext context;
    private final PreparedWaiters waiters;
    private final ReadExtras extras;
    private final FinishingParts finishing;

    SnapshotReads(ParticipantContext context, PreparedWaiters waiters, FinishingParts finishing) {
        this.finishing = finishing;
        this.context = context;
        this.waiters = waiters;
        extras = new ReadExtras(context);
    }

    /// Why this shard cannot answer the read; empty if it can.
    Optional<NodeOutcome> refusal(RowsToRead target) {
        if (target instanceof RowsToRead.Page page
                && context.store().descriptor().partitioning() == Partitioning.RANGE
                && !page.keys().contains(page.start()))
            return Optional.of(
                    new Refusal(
                            ErrorCode.MALFORMED,
                            "the read begins outside its range; continue a scan only from its own pages"));
        if (target instanceof RowsToRead.Part part && !staysWithinKeys(part))
            return Optional.of(
                    new Refusal(
                            ErrorCode.MALFORMED,
                            "the scan has ranges outside its keys; widen the keys"));
        return context.store().refusal(target);
    }

    /// Grants are checked against the keys.
    private boolean staysWithinKeys(RowsToRead.Part part) {
        return context.store().descriptor().partitioning() != Partitioning.RANGE
                || KeyRanges.within(part.ranges(), part.keys()).equals(part.ranges());
    }

    /// The time of the last applied entry, and who may know of later commits to this shard's rows.
    NodeOutcome freshTime() {
        ShardStore store = context.store();
        return store.refusalOfAll()
                .orElseGet(() ->
                        context.done(
                                new TransactionResult.FreshTime(List.of(), otherDeciders()),
                                store.appliedStamp()));
    }

    private List<ShardId> otherDeciders() {
        TransactionStateMachine state = context.store().transactions();
        if (state.prepared().isEmpty()) return List.of();
        Set<ShardId> deciders = new TreeSet<>();
        for (Attempt attempt : state.prepared().attempts()) {
            deciders.add(state.prepared().of(attempt).getFirst().decider());
            state.votes().of(attempt).ifPresent(vote -> deciders.addAll(vote.voters()));
        }
        deciders.remove(context.store().shard());
        return List.copyOf(deciders);
    }

    /// `skipped`: the keys to leave out because others have locked them.
    void read(Request request, TransactionQuery.Read read, List<Bytes> skipped) {
        RowsToRead target =
                read.target() instanceof RowsToRead.Keys(List<Bytes> keys) && !skipped.isEmpty()
                        ? new RowsToRead.Keys(
                                keys.stream().filter(key -> !skipped.contains(key)).toList())
                        : read.target();
        new PendingRead(request, read, target, skipped).run();
    }

    /// Null if the read would wait, for a prepared write or the disk, or be refused.
    Outcome.@Nullable Done call(Request request, TransactionQuery.Read read) {
        if (refusal(read.target()).isPresent()) return null;
        var pending = new PendingRead(request, read, read.target(), List.of());
        if (pending.moveTime().isPresent() || !isReadable(pending.time)) return null;
        return context.doneInMemory(() -> pending.readNow().orElseThrow());
    }

    private final class PendingRead implements Runnable {
        private final Request request;
        private final RowsToRead target;
        private final List<Bytes> skipped;
        private final TransactionQuery.Read read;

        /// The answer says whether the rows differ from those of this time, unless it is zero.
        private final HybridTime snapshot;

        private final HybridTime appliedAtArrival = context.store().appliedStamp();
        private HybridTime time;
        private boolean mayMove;
        private boolean hasFetched;

        PendingRead(
                Request request,
                TransactionQuery.Read read,
                RowsToRead target,
                List<Bytes> skipped) {
            this.request = request;
            this.target = target;
            this.skipped = skipped;
            this.read = read;
            time = read.time().time();
            snapshot =
                    isUncertain()
                            ? time
                            : read.lock().map(LockRequest::snapshot).orElse(HybridTime.ZERO);
            mayMove = !read.time().isExact();
        }

        private boolean isUncertain() {
            return read.time().choice() == ReadTime.Choice.UNCERTAIN && read.lock().isEmpty();
        }

        /// No commit from before an uncertain time was chosen can be later than the clocks allow.
        private HybridTime withinUncertainty(HybridTime applied) {
            if (!isUncertain()) return applied;
            TimeInterval wall = context.now().wall();
            HybridTime end =
                    snapshot.plusMillis(Participant.latestStampMillis(wall) - wall.millis() + 1);
            return applied.isAfter(end) ? end : applied;
        }

        /// Only a lock moves its time more than once: it must return the newest rows, and it keeps
        /// new writers away. Any other read could be starved by them.
        private Optional<Attempt> moveTime() {
            if (mayMove) {
                Optional<Attempt> earlier =
                        preparedWriter(target, withinUncertainty(appliedAtArrival));
                if (earlier.isPresent()) return earlier;
                time = HybridTime.max(time, withinUncertainty(context.store().appliedStamp()));
                mayMove = read.lock().isPresent();
            }
            return preparedWriter(target, time);
        }

        @Override
        public void run() {
            if (answersBeforeFinish()) return;
            Optional<Attempt> blocker = moveTime();
            if (blocker.isPresent()) waiters.add(blocker.get(), request, this);
            else
                obstacle()
                        .or(this::readOrStart)
                        .ifPresent(outcome -> context.answer(request, outcome));
        }

        /// Only for a lock whose row the commit will check by its version. Other rows are not known
        /// yet at the commit's time.
        private boolean answersBeforeFinish() {
            if (!mayMove
                    || read.extra().isPresent()
                    || read.lock().filter(lock -> lock.mode() != LockMode.KEY_SHARED).isEmpty()
                    || !(target instanceof RowsToRead.Keys(List<Bytes> keys))) return false;
            List<Row> rows = finishing.rowsOf(keys);
            if (rows.isEmpty()) return false;
            context.mark(PassedLockMark.LOCK_PASSED_BEFORE_FINISH);
            HybridTime committed = rows.getFirst().version();
            time = HybridTime.max(HybridTime.max(time, context.store().appliedStamp()), committed);
            boolean changed = !snapshot.equals(HybridTime.ZERO) && committed.isAfter(snapshot);
            context.answer(request, answer(rows, Optional.empty(), List.of(), changed));
            return true;
        }

        private Optional<NodeOutcome> obstacle() {
            ShardStore store = context.store();
            // The bounds may have changed while the read waited.
            Optional<NodeOutcome> moved = store.refusal(target);
            if (moved.isPresent()) return moved;
            if (store.hasPending())
                return Optional.of(
                        new Refusal(
                                ErrorCode.DISK_STALLED,
                                "the store of " + store.shard() + " is behind; try again"));
            if (!isReadable(time))
                return Optional.of(
                        new Refusal(
                                        ErrorCode.LEVEL_UNAVAILABLE,
                                        store.shard()
                                                + " no longer has the versions of "
                                                + time
                                                + "; use a shorter transaction, or a table with a longer version_age")
                                .because(Refusal.Reason.VERSIONS_GONE, store.shard().toString()));
            return Optional.empty();
        }

        /// Empty if a reader thread has taken over.
        private Optional<NodeOutcome> readOrStart() {
            if (hasFetched || read.lock().isPresent() || !TransactionReader.walksOver(target))
                return readNow();
            hasFetched = true;
            return context.readOrFetch(
                            this::readNow, cold -> cold.fetch(target, time), this::runIfAwaited)
                    .flatMap(outcome -> outcome);
        }

        private void runIfAwaited() {
            if (context.isAwaited(request)) run();
        }

        private Optional<NodeOutcome> readNow() {
            TransactionReader reader = context.store().readerAt(time);
            return switch (target) {
                case RowsToRead.Keys keys -> Optional.of(get(reader, keys.keys()));
                case RowsToRead.Page page -> Optional.of(scan(reader, page));
                case RowsToRead.Part part -> start(part);
                case RowsToRead.Recheck recheck -> Optional.of(recheck(reader, recheck));
            };
        }

        private NodeOutcome recheck(TransactionReader reader, RowsToRead.Recheck earlier) {
            boolean changed = reader.firstChange(earlier.keys(), earlier.pages()).isPresent();
            return answer(List.of(), Optional.empty(), List.of(), changed);
        }

        private Optional<NodeOutcome> start(RowsToRead.Part part) {
            if (!context.canStartRead())
                return Optional.of(
                        new Refusal(
                                ErrorCode.OVERLOADED,
                                "too many scans wait for the node of "
                                        + context.store().shard()
                                        + "; try again later"));
            Outcome.Done granted = context.done(Result.WRITTEN, time);
            PartReader reader = context.store().rows().partReader(part, time);
            context.startRead(
                    reader,
                    result -> {
                        reader.end();
                        context.answer(request, granted.withResult(result));
                    });
            return Optional.empty();
        }

        private NodeOutcome get(TransactionReader reader, List<Bytes> keys) {
            List<Row> rows = new ArrayList<>();
            List<KeyRead> reads = new ArrayList<>();
            long bytes = 0;
            try (TransactionReader.RowGetter getter = reader.getter(keys.size())) {
                while (reads.size() < keys.size() && bytes < Query.MAX_BYTES) {
                    Bytes key = keys.get(reads.size());
                    Optional<Row> row = getter.get(key);
                    row.ifPresent(rows::add);
                    reads.add(new KeyRead(key, row.map(Row::version).orElse(HybridTime.ZERO)));
                    bytes += key.length() + row.map(found -> found.value().length()).orElse(0);
                }
            }
            return answer(
                    rows,
                    Optional.empty(),
                    keys.subList(reads.size(), keys.size()),
                    differsFromSnapshot(reads, List.of()));
        }

        private NodeOutcome scan(TransactionReader reader, RowsToRead.Page page) {
            TransactionReader.ScannedPage found =
                    reader.scan(page, context.store().descriptor().range().until());
            return answer(
                    found.rows(),
                    Optional.of(found.read()),
                    List.of(),
                    differsFromSnapshot(List.of(), List.of(found.read())));
        }

        private boolean differsFromSnapshot(List<KeyRead> keys, List<PageRead> pages) {
            if (snapshot.equals(HybridTime.ZERO) || snapshot.equals(time)) return false;
            return !isReadable(snapshot)
                    || context.store().readerAt(snapshot).firstChange(keys, pages).isPresent();
        }

        private NodeOutcome answer(
                List<Row> rows, Optional<PageRead> page, List<Bytes> unread, boolean changed) {
            List<TransactionResult.ShardPosition> here =
                    List.of(
                            new TransactionResult.ShardPosition(
                                    context.store().shard(), context.position()));
            HybridTime stamp = isUncertain() && !changed ? snapshot : time;
            return context.done(
                    new TransactionResult.RowsRead(
                            rows,
                            page,
                            unread,
                            skipped,
                            changed,
                            here,
                            isTableFresh(),
                            read.extra()
                                    .flatMap(extra -> extras.answer(extra, target, rows, stamp))),
                    stamp);
        }

        private boolean isTableFresh() {
            return read.time().choice() == ReadTime.Choice.FRESH
                    && context.store().descriptor().range().equals(KeyRange.ALL)
                    && !context.store().appliedStamp().isAfter(time)
                    && otherDeciders().isEmpty();
        }
    }

    boolean isReadable(HybridTime time) {
        return !context.store().appliedStamp().isAfter(time)
                || !context.oldestReadableTime().isAfter(time);
    }

    private Optional<Attempt> preparedWriter(RowsToRead target, HybridTime time) {
        PreparedParts prepared = context.store().transactions().prepared();
        if (prepared.isEmpty()) return Optional.empty();
        return switch (target) {
            case RowsToRead.Keys keys -> prepared.writerOf(keys.keys(), time);
            case RowsToRead.Page page ->
                    prepared.writerIn(page.keys().from(), page.keys().until(), time);
            case RowsToRead.Part part -> {
                KeyRange keys =
                        context.store().descriptor().partitioning() == Partitioning.RANGE
                                ? part.span()
                                : part.keys();
                Optional<Attempt> writer = prepared.writerIn(keys.from(), keys.until(), time);
                for (KeyRange partner : part.partners())
                    if (writer.isEmpty())
                        writer = prepared.writerIn(partner.from(), partner.until(), time);
                yield writer;
            }
            case RowsToRead.Recheck recheck ->
                    prepared.writerOf(recheck.keys().stream().map(KeyRead::key).toList(), time)
                            .or(() ->
                                    recheck.pages().stream()
                                            .flatMap(page ->
                                                    prepared
                                                            .writerIn(
                                                                    page.keys().from(),
                                                                    page.keys().until(),
                                                                    time)
                                                            .stream())
                                            .findFirst());
        };
    }
}
