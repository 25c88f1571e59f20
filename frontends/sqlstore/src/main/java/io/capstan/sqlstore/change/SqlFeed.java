package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Feed;
import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.table.transaction.KeyspaceNames;
import io.capstan.sql.table.transaction.PartitionedKeys;
import io.capstan.sql.table.transaction.StorageKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The changes of one SQL table as lines of JSON. It follows two feeds: that of the table's
/// storage, and that of the database's catalog.
///
/// Invariants
/// 1. A change is written with the definition that the table had at its time.
/// 2. If the table is dropped, restored or gets other storage, all earlier changes are delivered,
///    no later one is, and the feed ends with `CAP-2103`.
///
/// One thread at a time may use it.
public final class SqlFeed implements AutoCloseable {
    /// `resolved`: as in [FeedBatch].
    public record Batch(List<String> lines, Optional<HybridTime> resolved) {}

    /// From this time on the rows are not the table's.
    private record End(HybridTime time, String why) {}

    /// How long the first read of the catalog may be without progress.
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(30);

    private final String database;
    private final CatalogFeed catalog;
    private final TableDefinition first;
    private final SqlTableName name;
    private final LongSupplier wallMillis;
    private final Feed rows;
    private final NavigableMap<HybridTime, RowEnvelope> definitions = new TreeMap<>();
    private FeedCursor delivered;
    private @Nullable FeedBatch waiting;
    private @Nullable End end;
    private boolean hasEnded;

    /// Starts a feed. Of the options only the start time, the first scan, the interval of resolved
    /// times and the lag count. `table` is written as in SQL; `wallMillis` gives `ts_ms`.
    public static SqlFeed start(
            CapstanClient client,
            String database,
            String table,
            FeedOptions options,
            LongSupplier wallMillis) {
        SqlTableName name = SqlTableName.parse(table);
        CatalogFeed catalog = openCatalog(client, database, options.startTime());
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
                    KeyRange keys = keysOf(found.storage());
                    FeedOptions from =
                            options.withKeys(keys.from(), keys.until())
                                    .withStartTime(catalog.startTime());
                    return new SqlFeed(client, database, catalog, found, from, wallMillis);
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
        SqlFeedCursor position = SqlFeedCursor.parse(cursor);
        CatalogFeed catalog = openCatalog(client, database, Optional.of(position.oldestTime()));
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
                            client,
                            database,
                            catalog,
                            found,
                            options.withCursor(position.rows()),
                            wallMillis);
                });
    }

    private SqlFeed(
            CapstanClient client,
            String database,
            CatalogFeed catalog,
            TableDefinition table,
            FeedOptions options,
            LongSupplier wallMillis) {
        this.database = database;
        this.catalog = catalog;
        this.wallMillis = wallMillis;
        first = table;
        name = new SqlTableName(catalog.catalog().schema(table.schemaOid()).name(), table.name());
        if (!table.storage().keyspace().transactional())
            throw CapstanException.refused(
                    ErrorCode.FEED_UNSUPPORTED,
                    name
                            + " has no feed: without transactions its rows and its definitions have no common order; use replication='raft'");
        catalogChanged(HybridTime.ZERO);
        if (end != null) throw ended(end.why());
        rows = client.watch(table.storage().keyspace().name(), options.withPrevious());
        delivered = rows.cursor();
    }

    private static CatalogFeed openCatalog(
            CapstanClient client, String database, Optional<HybridTime> start) {
        try {
            if (KeyspaceNames.isValidDatabaseName(database))
                return new CatalogFeed(client, database, start, OPEN_TIMEOUT);
        } catch (CapstanException e) {
            if (!e.code().equals(Optional.of(ErrorCode.UNKNOWN_TABLE))) throw e;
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
        try (CatalogFeed now = openCatalog(client, database, Optional.empty())) {
            return isNamed(name, table, now);
        }
    }

    private static KeyRange keysOf(TableStorage storage) {
        Bytes prefix = StorageKeys.prefix(storage.id());
        return PartitionedKeys.formatOf(storage.keyspace().name(), storage.id())
                .map(PartitionedKeys::range)
                .orElse(new KeyRange(prefix, prefix.prefixEnd()));
    }

    /// Waits for changes or a later resolved time, for about `timeout`; the batch may be empty.
    /// Throws a [CapstanException] once the feed has ended.
    public Batch next(Duration timeout) {
        if (end != null && hasEnded) throw ended(end.why());
        FeedBatch batch = waiting != null ? waiting : nextOfRows(timeout);
        waiting = batch;
        if (!knowsDefinitionsOf(batch, timeout)) return new Batch(List.of(), Optional.empty());
        waiting = null;
        delivered = rows.cursor();

        HybridTime last = end == null ? HybridTime.MAX : end.time().previous();
        List<String> lines = new ArrayList<>();
        for (FeedChange change : batch.changes())
            if (!change.time().isAfter(last))
                definitions
                        .floorEntry(change.time())
                        .getValue()
                        .of(change, wallMillis.getAsLong())
                        .ifPresent(lines::add);
        batch.resolved().ifPresent(time -> definitions.headMap(definitions.floorKey(time)).clear());
        hasEnded = batch.resolved().filter(time -> !last.isAfter(time)).isPresent();
        return new Batch(lines, batch.resolved().map(time -> HybridTime.min(time, last)));
    }

    /// The keyspace of a dropped table may go before its feed has reached the end.
    private FeedBatch nextOfRows(Duration timeout) {
        try {
            return rows.next(timeout);
        } catch (CapstanException e) {
            if (!e.code().equals(Optional.of(ErrorCode.FEED_ENDED))) throw e;
            throw ended(
                    "the rows of "
                            + name
                            + " were dropped or renamed, and their last changes may be missing");
        }
    }

    private boolean knowsDefinitionsOf(FeedBatch batch, Duration timeout) {
        HybridTime latest = batch.resolved().orElse(HybridTime.ZERO);
        for (FeedChange change : batch.changes()) latest = HybridTime.max(latest, change.time());
        while (end == null) {
            Optional<HybridTime> commit = catalog.applyNext();
            if (commit.isPresent()) catalogChanged(commit.get());
            else if (!latest.isAfter(catalog.resolved())) break;
            else if (!catalog.read(timeout)) return false;
        }
        return true;
    }

    private void catalogChanged(HybridTime time) {
        SqlCatalog now = catalog.catalog();
        if (catalog.isBeingRestored())
            end = new End(time, "database " + database + " was restored");
        else if (!(now.entry(first.oid()).orElse(null) instanceof TableDefinition table))
            end = new End(time, name + " was dropped");
        else if (table.storage().id() != first.storage().id())
            end = new End(time, name + " was truncated, or rewritten by ALTER TABLE");
        else definitions.put(time, new RowEnvelope(database, now, table));
    }

    private static CapstanException ended(String why) {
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
        return new SqlFeedCursor(first.storage().id(), delivered).toString();
    }

    /// Why the feed waits at present; empty if all shards answer.
    public Optional<String> obstacle() {
        return rows.obstacle().or(catalog::obstacle);
    }

    @Override
    public void close() {
        rows.close();
        catalog.close();
    }
}
