package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.ArchiveRows;
import io.capstan.core.crdt.CrdtRows;
import io.capstan.core.feed.MergedPosition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.cell.CellRows;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Answers one poll of a feed from the rows of a leaderless replica. The reader says which
/// mutations it has; it gets the present state of each row that has a version of another one.
///
/// The rows come in *passes*. A pass takes the mutations that the replica holds and the reader
/// lacks, and visits their keys in order, or all keys if [MergedHistory] does not know them.
///
/// Example: the reader has `a1..a7` from replica A, which dies. B holds `a1..a6, b1`. It first
/// tells the reader to forget `a7`, then delivers the row of `b1`, and that of `a7` again once it
/// has it.
///
/// Invariants
/// 1. Once the replicas agree, the last state that a reader got of each row is theirs.
/// 2. A pass that might miss a removed deletion is refused.
public final class MergedChanges {

    /// A page ends after so many rows, delivered or not. A pass takes about so many known keys.
    public static final int MAX_VISITED = 4_096;

    /// A reader that no replica has served for so long is refused, instead of looking for another.
    private static final long MAX_SEARCH_MILLIS = 30_000;

    /// What the replica knows beside its rows.
    ///
    /// - `completeUntil`: as [io.capstan.kernel.actor.Replica#completeUntil].
    /// - `keptSince`: no replica has removed a deletion that was coordinated after this time.
    public record Knowledge(
            HybridTime now, Optional<HybridTime> completeUntil, HybridTime keptSince) {}

    private final MergedRows rows;
    private final ShardDescriptor shard;
    private final FeedPoll poll;
    private final FeedSpan span;
    private final Knowledge replica;
    private final List<FeedChange> changes = new ArrayList<>();
    private long bytes;
    private int visited;
    private Optional<Bytes> unchecked = Optional.empty();

    /// `spans`: those of the poll, as far as the shard reaches.
    public MergedChanges(ShardStore store, FeedPoll poll, List<FeedSpan> spans, Knowledge replica) {
        rows = store.rows().merged();
        shard = store.descriptor();
        this.poll = poll;
        span = spans.getFirst();
        this.replica = replica;
        if (spans.size() > 1)
            throw new MalformedDataException("it has several positions for " + shard.shard());
    }

    /// The page, or why there is none. Throws [MalformedDataException] for an invalid position.
    public NodeOutcome read(Function<FeedPage, NodeOutcome> done) {
        rows.history().startCollecting();
        MergedPosition from =
                span.position().isEmpty() ? start() : MergedPosition.decode(span.position());
        boolean isBehindReader = !from.isWithin(rows.held());
        if (replica.completeUntil.isEmpty() && (isBehindReader || span.position().isEmpty()))
            return new Refusal(
                    ErrorCode.LEVEL_UNPROVEN,
                    "a replica of " + shard.shard() + " has not applied its log yet; retry");
        if (isBehindReader)
            return done.apply(page(from.within(rows.held()), span.time(), span.needsScan(), true));
        MergedPosition.Pass pass = from.pass().orElseGet(() -> nextPass(from));
        if (mayMissDeletions(from, pass)) return tooFarBehind();
        Optional<Bytes> reached = visit(from, pass);
        if (unchecked.isPresent()) return ArchiveRows.refusal(unchecked.get());
        if (reached.isPresent())
            return done.apply(
                    page(
                            from.with(pass.after(reached.get())),
                            span.time(),
                            span.needsScan(),
                            true));
        MergedPosition next = from.after(pass);
        boolean hasMore =
                !rows.held().minus(next.delivered()).isEmpty() || !pass.time().equals(replica.now);
        return done.apply(
                page(
                        next,
                        HybridTime.max(span.time(), pass.time()),
                        false,
                        hasMore && replica.completeUntil.isPresent()));
    }

    /// The CRDT because of which [#read] has refused. A read of it has it checked.
    public Optional<Bytes> uncheckedKey() {
        return unchecked;
    }

    /// A feed from now on is owed no earlier write, and one from a given time none before that.
    private MergedPosition start() {
        if (span.needsScan()) return MergedPosition.of(new DotSet(), HybridTime.ZERO);
        if (!span.time().equals(HybridTime.ZERO))
            return MergedPosition.of(new DotSet(), span.time());
        return MergedPosition.of(
                rows.held().copy(), rows.held().isEmpty() ? HybridTime.ZERO : replica.now);
    }

    private MergedPosition.Pass nextPass(MergedPosition from) {
        DotSet lacking = rows.held().minus(from.delivered());
        if (!span.needsScan() && lacking.count() <= rows.history().size()) {
            DotSet first = new DotSet();
            int keys = 0;
            for (Dot dot : lacking.first(MAX_VISITED)) {
                List<Bytes> written = rows.history().keysOf(dot);
                if (written == null) return whole(lacking);
                if (keys >= MAX_VISITED) break;
                first.add(dot);
                keys += written.size();
            }
            if (!first.equals(lacking))
                return new MergedPosition.Pass(
                        first, Bytes.EMPTY, HybridTime.ZERO, HybridTime.ZERO);
        }
        return whole(lacking);
    }

    private MergedPosition.Pass whole(DotSet lacking) {
        return new MergedPosition.Pass(
                lacking,
                Bytes.EMPTY,
                replica.completeUntil.isPresent() ? replica.now : HybridTime.ZERO,
                replica.completeUntil.orElse(HybridTime.ZERO));
    }

    /// A first scan needs no deletion of a row that it has not delivered.
    private boolean mayMissDeletions(MergedPosition from, MergedPosition.Pass pass) {
        return !span.needsScan()
                && replica.keptSince.isAfter(from.completeUntil())
                && rows.history().mayHaveRemoved(pass.mutations().minus(from.deliveredBefore()));
    }

    /// A new or restarted replica does not know which deletions were removed. Another one can serve
    /// a reader that keeps up.
    private NodeOutcome tooFarBehind() {
        if (span.time().isAfter(replica.keptSince)
                && span.time().plusMillis(MAX_SEARCH_MILLIS).isAfter(replica.now))
            return new Refusal(
                    ErrorCode.LEVEL_UNPROVEN,
                    "a replica of "
                            + shard.shard()
                            + " cannot tell whether it has all deletions that the feed lacks; retry");
        return new Refusal(
                ErrorCode.FEED_BEHIND,
                "the feed is further behind than the table's version_age or has read while a replica was missing, and "
                        + shard.shard()
                        + " may have forgotten deletions that it has not delivered; start a new feed with a first scan");
    }

    /// Returns the last visited routing key if the page is full before the pass ends.
    private Optional<Bytes> visit(MergedPosition from, MergedPosition.Pass pass) {
        Bytes first = pass.after().isEmpty() ? pass.after() : DeletedRanges.after(pass.after());
        if (first.compareTo(span.range().from()) < 0) first = span.range().from();
        NavigableSet<Bytes> known = span.needsScan() ? null : routingKeysOf(pass.mutations());
        if (known != null) {
            for (Bytes routingKey : known.tailSet(first, true)) {
                if (!span.range().contains(routingKey)) break;
                rows.row(routingKey).ifPresent(row -> offer(row, from));
                if (isFull()) return Optional.of(routingKey);
            }
            return Optional.empty();
        }
        try (MergedRowCursor cursor = rows.cursor()) {
            for (boolean more = cursor.seek(first);
                    more && span.range().contains(cursor.routingKey());
                    more = cursor.next()) {
                offer(cursor.row(), from);
                if (isFull()) return Optional.of(cursor.routingKey());
            }
        }
        return Optional.empty();
    }

    private @Nullable NavigableSet<Bytes> routingKeysOf(DotSet mutations) {
        if (mutations.count() > MAX_VISITED) return null;
        NavigableSet<Bytes> all = new TreeSet<>();
        for (Dot dot : mutations.first(MAX_VISITED)) {
            List<Bytes> written = rows.history().keysOf(dot);
            if (written == null) return null;
            for (Bytes key : written) all.add(shard.partitioning().routingKey(key));
        }
        return all;
    }

    private boolean isFull() {
        return ++visited >= MAX_VISITED || bytes >= poll.maxBytes();
    }

    private void offer(VersionedRow row, MergedPosition from) {
        if (!poll.keys().contains(row.key())
                || rows.isArchive(row)
                || row.versions().stream().noneMatch(version -> isNew(version, from))) return;
        if (rows.conflictRule() == ConflictRule.CRDT && ArchiveRows.isUnchecked(row))
            unchecked = Optional.of(row.key());
        List<RowVersion> values = row.storedValues();
        Optional<Row> shown =
                rows.conflictRule() == ConflictRule.CELLS
                        ? Optional.of(CellRows.visible(row))
                        : rows.conflictRule() == ConflictRule.CRDT && !values.isEmpty()
                                ? CrdtRows.visible(shard.table(), row).stream().findFirst()
                                : values.stream()
                                        .reduce((one, other) -> other.wins(one) ? other : one)
                                        .map(its ->
                                                new Row(
                                                        row.key(),
                                                        its.value().orElseThrow(),
                                                        its.visibleTimestamp(),
                                                        Bytes.EMPTY,
                                                        its.expiry()));
        HybridTime time =
                row.versions().stream()
                        .map(RowVersion::visibleTimestamp)
                        .reduce(HybridTime.ZERO, HybridTime::max);
        changes.add(
                new FeedChange(
                        row.key(),
                        time,
                        shown,
                        Optional.empty(),
                        span.needsScan(),
                        Optional.of(row)));
        bytes += 2L * row.weight();
    }

    /// A feed that starts at a time has no mutations until its first pass ends.
    private boolean isNew(RowVersion version, MergedPosition from) {
        boolean startsAtTime =
                !span.needsScan() && from.delivered().isEmpty() && from.deliveredBefore().isEmpty();
        return startsAtTime
                ? !from.completeUntil().isAfter(version.coordinatorTime())
                        || !rows.held().contains(version.dot())
                : !from.delivered().contains(version.dot());
    }

    private FeedPage page(
            MergedPosition next, HybridTime time, boolean needsScan, boolean hasMore) {
        return new FeedPage(
                changes,
                List.of(new FeedSpan(span.range(), time, needsScan, next.encode())),
                shard.range().until(),
                List.of(),
                hasMore);
    }
}
