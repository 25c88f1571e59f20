package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The changes of one SQL table as lines of JSON. It follows the database's catalog, and the
/// storage of the table and of all its partitions and inheriting tables.
///
/// Invariants
/// 1. A change is written with the definition that the table had at its time.
/// 2. If the table is dropped, restored or gets other storage, all earlier changes are delivered,
///    no later one is, and the feed ends with `CAP-2103`. So it does if a descendant loses its rows
///    or leaves.
/// 3. A new descendant brings its rows as a first scan, as of the time when it has joined.
/// 4. Storage that a COPY puts in the place of an empty one is no end. Its rows come as inserts.
///
/// An available table gives its merged rows instead, at least once, and without resolved times.
///
/// One thread at a time may use it.
public final class SqlFeed implements AutoCloseable {
    /// `resolved`: as in [FeedBatch].
    public record Batch(List<String> lines, Optional<HybridTime> resolved) {}

    /// From this time on the rows are not the table's. `successor`: the oid of the table that has
    /// them or its name then. `isFilling`: a COPY has filled other storage, where the feed goes on.
    private record End(
            HybridTime time,
            CapstanException why,
            Optional<String> lossOfRows,
            Optional<Integer> successor,
            boolean isFilling) {}

    /// How long the first read of the catalog may be without progress.
    static final Duration OPEN_TIMEOUT = Duration.ofSeconds(30);

    /// Each has polls and buffers of its own. A table with more has no feed.
    private static final int MAX_DESCENDANTS = 1_000;

    private final String database;
    private final CatalogFeed catalog;
    private final TableDefinition first;
    private final SqlTableName name;
    private final LongSupplier wallMillis;
    private final CapstanClient client;
    private final FeedOptions options;

    /// By oid, the table's own first.
    private final Map<Integer, StorageFeed> storages = new LinkedHashMap<>();

    /// By storage id, the cursors of descendants that join after the time at which the feed has
    /// resumed.
    private final Map<Integer, SqlFeedCursor> unopened = new TreeMap<>();

    /// A commit of the catalog whose new descendants are not all open yet.
    private Optional<HybridTime> unfinishedCommit = Optional.empty();

    /// Merged rows are dated by the catalog, and later than those of an earlier reader.
    private final HybridTime earliestDelivery;

    private @Nullable End end;
    private boolean hasEnded;
    private boolean hasGoneBack;

    /// The name by which the reader of a [KeyedFeed] knows the table.
    private Optional<SqlTableName> keyedName = Optional.empty();

    private boolean keepsRowTexts;
    private SqlCatalog lastWithTable;

    /// Starts a feed. Of the options only the start time, the first scan, the interval of resolved
    /// times and the lag count. `table` is written as in SQL; `wallMillis` gives `ts_ms`.
    public static SqlFeed start(
            CapstanClient client,
            String database,
            String table,
            FeedOptions options,
            LongSupplier wallMillis) {
        SqlTableName name = SqlTableName.parse(table);
        CatalogFeed catalog = openCatalog(client, database, options.startTime(), options);
        return closingOnFailure(
                catalog,
                () -> {
                    TableDefinition found =
                            name.findIn(catalog.catalog())
                                    .orElseThrow(() ->
                                            unknown(
                                                    database,
                                                    name,
                                                    options.startTime().isPresent()));
                    return new SqlFeed(
                            client, database, catalog, found, options, List.of(), wallMillis);
                });
    }

    /// Continues after a [#cursor]. The table may have the name now, or have had it then.
    public static SqlFeed resume(
            CapstanClient client,
            String database,
            String table,
            String cursor,
            FeedOptions options,
            LongSupplier wallMillis) {
        SqlTableName name = SqlTableName.parse(table);
        List<SqlFeedCursor> positions = SqlFeedCursor.parseAll(cursor);
        SqlFeedCursor position = positions.getFirst();
        CatalogFeed catalog = openCatalog(client, database, oldestTime(positions), options);
        return closingOnFailure(
                catalog,
                () -> {
                    TableDefinition found =
                            catalog.catalog().tables().stream()
                                    .filter(each -> each.storage().id() == position.storageId())
                                    .filter(each ->
                                            isNamed(name, each, catalog)
                                                    || isNamedNow(name, each, client, database))
                                    .findFirst()
                                    .orElseThrow(() ->
                                            ended(
                                                    "the cursor is not of "
                                                            + name
                                                            + ", or the table was truncated, rewritten or dropped"));
                    return new SqlFeed(
                            client, database, catalog, found, options, positions, wallMillis);
                });
    }

    /// Follows the table with this oid, after a [#cursor] if there is one.
    static SqlFeed ofOid(
            CapstanClient client,
            String database,
            int oid,
            List<SqlFeedCursor> positions,
            FeedOptions options) {
        CatalogFeed catalog =
                openCatalog(
                        client, database, oldestTime(positions).or(options::startTime), options);
        return closingOnFailure(
                catalog,
                () -> {
                    TableDefinition found =
                            catalog.catalog()
                                    .object(TableDefinition.class, oid)
                                    .filter(table ->
                                            positions.isEmpty()
                                                    || table.storage().id()
                                                            == positions.getFirst().storageId())
                                    .orElseThrow(() ->
                                            ended(
                                                    positions.isEmpty()
                                                            ? "the table is not committed yet"
                                                            : "the cursor is of another table, or the table was truncated or rewritten"));
                    return new SqlFeed(
                            client,
                            database,
                            catalog,
                            found,
                            options,
                            positions,
                            client.runtime()::wallMillis);
                });
    }

    static Optional<HybridTime> oldestTime(List<SqlFeedCursor> positions) {
        return positions.stream().map(SqlFeedCursor::oldestTime).reduce(HybridTime::min);
    }

    private SqlFeed(
            CapstanClient client,
            String database,
            CatalogFeed catalog,
            TableDefinition table,
            FeedOptions options,
            List<SqlFeedCursor> positions,
            LongSupplier wallMillis) {
        this.database = database;
        this.catalog = catalog;
        this.wallMillis = wallMillis;
        first = table;
        earliestDelivery = table.hasCells() ? catalog.present(client).next() : HybridTime.ZERO;
        lastWithTable = catalog.catalog();
        this.client = client;
        this.options = options;
        name = nameOf(table, catalog.catalog());
        positions.forEach(position -> unopened.put(position.storageId(), position));
        if (!positions.isEmpty()) requireCursorsOfAll();
        try {
            catalogChanged(catalog.startTime(), options);
            if (end != null) throw end.why();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void requireCursorsOfAll() {
        List<Integer> stored =
                catalog.catalog().withDescendants(first).stream()
                        .map(table -> table.storage().id())
                        .distinct()
                        .sorted()
                        .toList();
        List<Integer> followed =
                unopened.values().stream()
                        .filter(position ->
                                !position.rows().startTime().isAfter(catalog.startTime()))
                        .map(SqlFeedCursor::storageId)
                        .toList();
        if (!stored.equals(followed))
            throw ended(
                    "the cursor is of other partitions or inheriting tables than " + name + " has");
    }

    private static SqlTableName nameOf(TableDefinition table, SqlCatalog in) {
        return new SqlTableName(in.schema(table.schemaOid()).name(), table.name());
    }

    static CatalogFeed openCatalog(
            CapstanClient client,
            String database,
            Optional<HybridTime> start,
            FeedOptions options) {
        try {
            if (KeyspaceNames.isValidDatabaseName(database))
                return new CatalogFeed(client, database, start, options, OPEN_TIMEOUT);
        } catch (CapstanException e) {
            if (!e.is(ErrorCode.UNKNOWN_TABLE)) throw e;
        }
        throw CapstanException.refused(
                ErrorCode.UNKNOWN_TABLE, "there is no database '" + database + "'");
    }

    private static SqlFeed closingOnFailure(CatalogFeed catalog, Supplier<SqlFeed> open) {
        try {
            return open.get();
        } catch (RuntimeException e) {
            catalog.close();
            throw e;
        }
    }

    private static boolean isNamed(SqlTableName name, TableDefinition table, CatalogFeed in) {
        return name.findIn(in.catalog()).filter(found -> found.oid() == table.oid()).isPresent();
    }

    private static boolean isNamedNow(
            SqlTableName name, TableDefinition table, CapstanClient client, String database) {
        try (CatalogFeed now =
                openCatalog(client, database, Optional.empty(), FeedOptions.DEFAULT)) {
            return isNamed(name, table, now);
        }
    }

    /// Waits for changes or a later resolved time, for about `timeout`; the batch may be empty.
    /// Throws a [CapstanException] once the feed has ended.
    public Batch next(Duration timeout) {
        return next(timeout, _ -> false, _ -> true);
    }

    /// The same without the columns that have these numbers. `memory` grants the bytes for large
    /// values.
    Batch next(Duration timeout, IntPredicate hiddenColumns, LongPredicate memory) {
        KeyedFeed.Batch batch = nextChanges(timeout, hiddenColumns, memory);
        long nowMillis = wallMillis.getAsLong();
        return new Batch(
                batch.changes().map(change -> change.envelopeWithKey(nowMillis)).toList(),
                batch.resolved());
    }

    KeyedFeed.Batch nextChanges(
            Duration timeout, IntPredicate hiddenColumns, LongPredicate memory) {
        if (end != null && hasEnded) {
            if (!end.isFilling()) throw end.why();
            followFilledStorage(end.time());
        }
        hasGoneBack = false;
        awaitAnyBatch(timeout);
        HybridTime latest = earliestDelivery;
        for (StorageFeed each : storages.values()) latest = HybridTime.max(latest, each.receive());
        if (!knowsCatalogUntil(latest, timeout))
            return new KeyedFeed.Batch(Stream.empty(), Optional.empty());
        HybridTime last = end == null ? HybridTime.MAX : end.time().previous();
        List<Supplier<Optional<RowChange>>> changes = new ArrayList<>();
        // This may throw, so it comes before any other cursor moves.
        storages.values().stream()
                .filter(StorageFeed::hasLargeValues)
                .min(Comparator.comparing(StorageFeed::resolved))
                .ifPresent(each ->
                        each.deliverPart(
                                last, keyedName.isPresent(), hiddenColumns, memory, changes));
        for (StorageFeed each : storages.values()) {
            if (hasResolvedTimes())
                each.deliver(last, keyedName.isPresent(), hiddenColumns, changes);
            else
                hasGoneBack |= each.deliverMerged(last, catalog.resolved(), hiddenColumns, changes);
        }
        HybridTime resolved = reached();
        hasEnded = resolved.equals(last);
        // A reader may resume from the cursor after each batch. This may throw, and no change is
        // lost then.
        if (end != null && hasEnded && end.isFilling() && changes.isEmpty())
            followFilledStorage(end.time());
        return new KeyedFeed.Batch(
                changes.stream().flatMap(change -> change.get().stream()),
                Optional.of(resolved)
                        .filter(time -> hasResolvedTimes() && time.isAfter(HybridTime.ZERO)));
    }

    /// False for an available table, of which an absent node may have earlier writes.
    public boolean hasResolvedTimes() {
        return !first.hasCells();
    }

    /// All that the asked replicas held at this time is delivered. Zero during the first scan.
    HybridTime reached() {
        return storages.values().stream()
                .map(StorageFeed::resolved)
                .reduce(end == null ? HybridTime.MAX : end.time().previous(), HybridTime::min);
    }

    private void awaitAnyBatch(Duration timeout) {
        CompletableFuture<Boolean> any = client.runtime().newFuture();
        var _ =
                CompletableFuture.anyOf(
                                storages.values().stream()
                                        .map(each -> each.request(timeout))
                                        .toArray(CompletableFuture<?>[]::new))
                        .whenComplete((_, _) -> any.complete(true));
        any.join();
    }

    private boolean knowsCatalogUntil(HybridTime latest, Duration timeout) {
        while (end == null) {
            unfinishedCommit = unfinishedCommit.or(catalog::applyNext);
            if (unfinishedCommit.isPresent())
                catalogChanged(unfinishedCommit.get(), options.withFirstScan());
            else if (!latest.isAfter(catalog.resolved())) break;
            else if (!catalog.read(timeout)) return false;
            unfinishedCommit = Optional.empty();
        }
        return true;
    }

    /// `ofNew`: how the feeds of further storage begin.
    private void catalogChanged(HybridTime time, FeedOptions ofNew) {
        SqlCatalog now = catalog.catalog();
        Map<Integer, TableDefinition> tables = new LinkedHashMap<>();
        if (now.entry(first.oid()).orElse(null) instanceof TableDefinition root)
            now.withDescendants(root).forEach(table -> tables.put(table.oid(), table));
        Optional<String> loss = lossOfRows(now, tables);
        end =
                loss.map(SqlFeed::ended)
                        .or(() -> refusal(now, tables))
                        .map(why -> new End(time, why, loss, successorIn(now), false))
                        .orElse(null);
        if (end == null && isFilledIn(now))
            end =
                    new End(
                            time,
                            ended(name + " was filled"),
                            Optional.empty(),
                            Optional.empty(),
                            true);
        if (end != null) return;
        lastWithTable = now;
        for (TableDefinition table : tables.values()) {
            StorageFeed feed =
                    storages.computeIfAbsent(
                            table.oid(),
                            _ -> open(now, table, ofNew.withStartTime(time), tables.size()));
            // Scanned rows have the times of their writes.
            feed.definitions.put(
                    feed.definitions.isEmpty() ? HybridTime.ZERO : time,
                    new RowEnvelope(database, now, now.table(first.oid()), table));
        }
    }

    private boolean isFilledIn(SqlCatalog now) {
        StorageFeed own = storages.get(first.oid());
        return own != null && storages.size() == 1 && now.hasFilled(first.oid(), own.storageId);
    }

    /// All changes of the former storage are delivered, and the catalog is still that of `time`.
    private void followFilledStorage(HybridTime time) {
        SqlCatalog now = catalog.catalog();
        StorageFeed filled =
                open(now, now.table(first.oid()), options.withFirstScan().withStartTime(time), 1);
        filled.scanInserts();
        Objects.requireNonNull(storages.put(first.oid(), filled)).close();
        hasEnded = false;
        catalogChanged(time, options.withFirstScan());
    }

    private Optional<Integer> successorIn(SqlCatalog now) {
        return keyedName
                .flatMap(wanted -> wanted.findIn(now))
                .or(() -> now.object(TableDefinition.class, first.oid()))
                .or(() -> nameOf(table(), lastWithTable).findIn(now))
                .filter(_ -> !catalog.isBeingRestored())
                .map(TableDefinition::oid);
    }

    private StorageFeed open(SqlCatalog now, TableDefinition table, FeedOptions ofNew, int feeds) {

        var feed =
                new StorageFeed(
                        client,
                        nameOf(table, now),
                        table.storage(),
                        ofNew.sharedAmong(feeds),
                        Optional.ofNullable(unopened.get(table.storage().id())));
        unopened.remove(feed.storageId);
        return feed;
    }

    /// How rows have left the table without a change that a feed could deliver.
    private Optional<String> lossOfRows(SqlCatalog now, Map<Integer, TableDefinition> tables) {
        if (catalog.isBeingRestored()) return Optional.of("database " + database + " was restored");
        for (Map.Entry<Integer, StorageFeed> each : storages.entrySet()) {
            TableDefinition table = tables.get(each.getKey());
            StorageFeed feed = each.getValue();
            if (table == null)
                return Optional.of(
                        feed.name
                                + (now.entry(each.getKey()).isEmpty()
                                        ? " was dropped"
                                        : " is no longer a part of " + name));
            if (table.storage().id() != feed.storageId && !isFilledIn(now))
                return Optional.of(feed.name + " was truncated, or rewritten by ALTER TABLE");
        }
        if (keyedName
                .flatMap(known -> known.findIn(now))
                .filter(named -> named.oid() != first.oid())
                .isPresent()) return Optional.of("another table is now called " + keyedName.get());
        TableDefinition after = now.table(first.oid());
        if (keepsRowTexts && !RowTexts.stay(lastWithTable, now, first.oid()))
            return Optional.of("the rows of " + name + " have another form");
        boolean keysStay =
                keyedName.isPresent()
                        ? KeyTexts.stay(table(), after)
                        : KeyTexts.keepKind(table(), after);
        return keysStay
                ? Optional.empty()
                : Optional.of("the keys of " + name + " have another form");
    }

    /// From now on it keeps the promises of a [KeyedFeed].
    SqlFeed keyed(SqlTableName knownAs, boolean keepsRowTexts) {
        this.keepsRowTexts = keepsRowTexts;
        keyedName = Optional.of(knownAs);
        return this;
    }

    private Optional<End> reachedEnd() {
        return Optional.ofNullable(end).filter(at -> hasEnded && !at.isFilling());
    }

    Optional<String> endReason() {
        return reachedEnd().flatMap(End::lossOfRows);
    }

    Optional<KeyedFeed.Restart> restart() {
        return reachedEnd()
                .flatMap(at -> at.successor().map(oid -> new KeyedFeed.Restart(oid, at.time())));
    }

    TableDefinition table() {
        return lastWithTable.table(first.oid());
    }

    SqlCatalog lastCatalogWithTable() {
        return lastWithTable;
    }

    private Optional<CapstanException> refusal(
            SqlCatalog now, Map<Integer, TableDefinition> tables) {
        if (first.hasCells())
            return client.seemsActive(Feature.MERGED_ROW_FEEDS)
                    ? Optional.empty()
                    : Optional.of(
                            CapstanException.refused(
                                    ErrorCode.FEED_UNSUPPORTED,
                                    name
                                            + " is an available table, whose feed needs cluster version "
                                            + Feature.MERGED_ROW_FEEDS.since()
                                            + "; run: capstan upgrade finish"));
        Optional<String> why =
                tables.size() - 1 > MAX_DESCENDANTS
                        ? Optional.of(
                                name
                                        + " has more than "
                                        + MAX_DESCENDANTS
                                        + " partitions or inheriting tables; follow them one by one")
                        : tables.values().stream()
                                .filter(table -> !table.storage().keyspace().transactional())
                                .findFirst()
                                .map(table ->
                                        nameOf(table, now)
                                                + " has no feed: it keeps whole rows without isolation; use replication='raft', 'quorum' or 'multi_primary'");
        return why.map(text -> CapstanException.refused(ErrorCode.FEED_UNSUPPORTED, text));
    }

    static CapstanException ended(String why) {
        return CapstanException.refused(
                ErrorCode.FEED_ENDED,
                why + "; to follow the table again, start a new feed with a first scan");
    }

    private static CapstanException unknown(String database, SqlTableName name, boolean inThePast) {
        return CapstanException.refused(
                ErrorCode.UNKNOWN_TABLE,
                "database "
                        + database
                        + (inThePast
                                ? " had no table " + name + " at that time"
                                : " has no table " + name));
    }

    /// The position right after the batches that were delivered so far, for [#resume].
    public String cursor() {
        return SqlFeedCursor.textOf(
                Stream.concat(
                        storages.values().stream().map(StorageFeed::cursor),
                        unopened.values().stream()));
    }

    /// See [io.capstan.client.net.Feed#hasGoneBack].
    public boolean hasGoneBack() {
        return hasGoneBack;
    }

    /// Why the feed waits at present; empty if all shards answer.
    public Optional<String> obstacle() {
        return storages.values().stream()
                .flatMap(each -> each.obstacle().stream())
                .findFirst()
                .or(catalog::obstacle);
    }

    @Override
    public void close() {
        storages.values().forEach(StorageFeed::close);
        catalog.close();
    }
}
