package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Feed;
import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableStorage;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The changes in the storage of one table, which is that of a [SqlFeed] or a descendant of it. A
/// batch is requested, arrives, and is delivered once the catalog is known up to its time.
final class StorageFeed implements AutoCloseable {
    private record Arrival(FeedBatch batch, SqlFeedCursor after) {}

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    /// A feed of merged rows starts so much earlier, because the nodes date writes by their own
    /// clocks.
    private static final long CLOCK_MARGIN_MILLIS = 1_000;

    final SqlTableName name;
    final int storageId;
    final NavigableMap<HybridTime, RowEnvelope> definitions = new TreeMap<>();

    private final CapstanClient client;
    private final String keyspace;
    private final Feed rows;
    private final boolean isResumed;
    private SqlFeedCursor delivered;
    private HybridTime lastMergedBatch = HybridTime.ZERO;
    private HybridTime resolved = HybridTime.ZERO;
    private @Nullable CompletableFuture<FeedBatch> requested;
    private @Nullable Arrival arrival;
    private Optional<String> valueObstacle = Optional.empty();

    /// Continues after the position, or else begins at the start time of the options.
    StorageFeed(
            CapstanClient client,
            SqlTableName name,
            TableStorage storage,
            FeedOptions options,
            Optional<SqlFeedCursor> position) {
        this.name = name;
        this.client = client;
        keyspace = storage.keyspace().name();
        storageId = storage.id();
        isResumed = position.isPresent();
        // The right to read the past is judged by a cursor's time, so that must be its real one.
        if (position.filter(its -> its.mergedUntil().isPresent() != storage.keyspace().hasCells())
                .isPresent()) throw SqlFeed.ended("the cursor is not of " + name);
        Optional<HybridTime> mergedSince =
                position.map(SqlFeedCursor::oldestTime)
                        .or(options::startTime)
                        .filter(_ -> storage.keyspace().hasCells());
        FeedOptions ofRows =
                mergedSince
                        .map(time ->
                                options.withKeys(Bytes.EMPTY, Bytes.EMPTY)
                                        .withoutPrevious()
                                        .withStartTime(time.plusMillis(-CLOCK_MARGIN_MILLIS)))
                        .orElseGet(() -> withinStorage(options));
        try {
            rows =
                    client.watch(
                            keyspace,
                            position.map(its -> ofRows.withCursor(its.rows())).orElse(ofRows));
        } catch (CapstanException failure) {
            throw failure.is(ErrorCode.UNKNOWN_TABLE) ? rowsAreGone() : failure;
        }
        delivered =
                new SqlFeedCursor(
                        storageId,
                        rows.cursor(),
                        mergedSince,
                        position.filter(SqlFeedCursor::scansInserts).isPresent());
    }

    /// Call it before the first request: the rows of its scan are inserts at the scan's time.
    void scanInserts() {
        delivered = delivered.scanningInserts();
    }

    private FeedOptions withinStorage(FeedOptions options) {
        KeyRange keys = keysOf(keyspace, storageId);
        return options.withKeys(keys.from(), keys.until()).withPrevious();
    }

    static KeyRange keysOf(String keyspace, int storageId) {
        Bytes prefix = StorageKeys.prefix(storageId);
        return PartitionedKeys.formatOf(keyspace, storageId)
                .map(PartitionedKeys::range)
                .orElse(new KeyRange(prefix, prefix.prefixEnd()));
    }

    private boolean isMerged() {
        return delivered.mergedUntil().isPresent();
    }

    /// Completes when the next batch is there.
    CompletableFuture<?> request(Duration timeout) {
        if (requested == null) requested = rows.nextAsync(timeout).toCompletableFuture();
        return requested;
    }

    /// Receives the batch if it is there. Returns up to which time its delivery needs the catalog.
    HybridTime receive() {
        if (requested == null || !requested.isDone()) return HybridTime.ZERO;
        if (arrival == null)
            arrival = new Arrival(batchOf(requested), delivered.movedTo(rows.cursor()));
        return arrival.batch().changes().stream()
                .map(FeedChange::time)
                .reduce(arrival.after().oldestTime(), HybridTime::max);
    }

    /// The keyspace of a dropped table may go before its feed has reached the end.
    private FeedBatch batchOf(CompletableFuture<FeedBatch> done) {
        try {
            return done.join();
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof CapstanException failure)) throw e;
            if (!failure.is(ErrorCode.FEED_ENDED)) throw failure;
            throw rowsAreGone();
        }
    }

    private CapstanException rowsAreGone() {
        return SqlFeed.ended(
                "the rows of "
                        + name
                        + " were dropped or renamed, and their last changes may be missing");
    }

    boolean hasLargeValues() {
        if (arrival == null || isMerged()) return false;
        var large = new ChangedValues(keyspace);
        for (FeedChange change : arrival.batch().changes())
            envelopeOf(change).addLargeValues(change, timeOf(change), large);
        return large.heapBytes() > 0;
    }

    /// [#deliver] for a batch with large values, of which only a part may fit. The cursor moves
    /// only once they are read. `memory` is asked for their bytes.
    void deliverPart(
            HybridTime last,
            boolean datesScan,
            IntPredicate hiddenColumns,
            LongPredicate memory,
            List<Supplier<Optional<RowChange>>> changes) {
        Arrival whole = Objects.requireNonNull(arrival);
        List<FeedChange> due =
                whole.batch().changes().stream()
                        .filter(change -> !change.time().isAfter(last))
                        .sorted(Comparator.comparing(FeedChange::key))
                        .toList();
        var large = new ChangedValues(keyspace);
        int count = 0;
        for (; count < due.size() && !large.isFull(); count++)
            envelopeOf(due.get(count))
                    .addLargeValues(due.get(count), timeOf(due.get(count)), large);
        valueObstacle =
                memory.test(large.heapBytes())
                        ? large.read(client)
                        : Optional.of(
                                "a change of "
                                        + name
                                        + " needs "
                                        + (large.heapBytes() >> 20)
                                        + " MiB of the node's memory_budget");
        if (valueObstacle.isPresent()) {
            client.runtime().sleep(RETRY_PAUSE);
            return;
        }
        for (FeedChange change : due.subList(0, count))
            changes.add(written(change, datesScan, hiddenColumns, large));
        arrival =
                new Arrival(
                        new FeedBatch(due.subList(count, due.size()), whole.batch().resolved()),
                        whole.after());
        if (count > 0)
            delivered =
                    delivered.movedTo(
                            delivered
                                    .rows()
                                    .partWayTo(whole.after().rows(), due.get(count - 1))
                                    .notAfter(last));
    }

    private Supplier<Optional<RowChange>> written(
            FeedChange change, boolean datesScan, IntPredicate hiddenColumns, ChangedValues large) {
        RowEnvelope envelope = envelopeOf(change);
        FeedChange shown =
                change.isFromScan() && delivered.scansInserts()
                        ? FeedChange.written(change.key(), timeOf(change), change.row())
                        : change;
        HybridTime time = datesScan ? timeOf(change) : shown.time();
        return () -> envelope.of(shown, time, hiddenColumns, large);
    }

    private RowEnvelope envelopeOf(FeedChange change) {
        return definitions.floorEntry(change.time()).getValue();
    }

    private HybridTime timeOf(FeedChange change) {
        return change.isFromScan() ? delivered.rows().startTime() : change.time();
    }

    /// Adds the received changes up to `last`. The cursor stays there too, so that whoever resumes
    /// from it meets the same end. `datesScan`: scanned rows get the time of the scan, not of their
    /// writes.
    void deliver(
            HybridTime last,
            boolean datesScan,
            IntPredicate hiddenColumns,
            List<Supplier<Optional<RowChange>>> changes) {
        if (arrival == null || hasLargeValues()) return;
        var none = new ChangedValues(keyspace);
        for (FeedChange change : arrival.batch().changes())
            if (!change.time().isAfter(last))
                changes.add(written(change, datesScan, hiddenColumns, none));
        resolved = arrival.batch().resolved().orElse(resolved);
        definitions.headMap(definitions.floorKey(resolved)).clear();
        pass(arrival, last);
    }

    /// [#deliver] for an available table. Its rows have the newest definition, and the time up to
    /// which the catalog is `known`: a late write changes a row, but not the time of its newest
    /// write. Returns [Feed#hasGoneBack].
    boolean deliverMerged(
            HybridTime last,
            HybridTime known,
            IntPredicate hiddenColumns,
            List<Supplier<Optional<RowChange>>> changes) {
        if (arrival == null) return false;
        definitions.headMap(definitions.lastKey()).clear();
        RowEnvelope envelope = definitions.lastEntry().getValue();
        HybridTime time = HybridTime.min(last, HybridTime.max(known, lastMergedBatch.next()));
        lastMergedBatch = time;
        for (FeedChange change : arrival.batch().changes()) {
            // Whoever resumes a scan may have got the row before it was deleted.
            boolean needsDeletion = isResumed || !change.isFromScan();
            if (!change.time().isAfter(last))
                changes.add(() ->
                        envelope.ofMerged(change, time, hiddenColumns)
                                .filter(row -> needsDeletion || row.op() != 'd'));
        }
        // No later time is left for a further batch.
        if (time.equals(last)) resolved = last;
        else if (!FeedSpans.needScan(arrival.after().rows().spans()))
            resolved = FeedSpans.earliest(arrival.after().rows().spans());
        pass(arrival, last);
        return rows.hasGoneBack();
    }

    private void pass(Arrival taken, HybridTime last) {
        delivered = taken.after().notAfter(last);
        arrival = null;
        requested = null;
    }

    /// [HybridTime#ZERO] until the first scan is over.
    HybridTime resolved() {
        return resolved;
    }

    SqlFeedCursor cursor() {
        return delivered;
    }

    Optional<String> obstacle() {
        return valueObstacle.or(rows::obstacle);
    }

    @Override
    public void close() {
        rows.close();
    }
}
