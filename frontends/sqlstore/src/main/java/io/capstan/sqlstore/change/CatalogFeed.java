package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Feed;
import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.schema.SqlCatalog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The catalog of a SQL database as time passes: a feed of its entries, applied commit by commit.
final class CatalogFeed implements AutoCloseable {
    /// A change of a row waits until the catalog is known up to its time.
    private static final long MIN_INTERVAL_MILLIS = 50;

    private final String keyspace;
    private final Feed feed;
    private final SortedMap<Bytes, Bytes> rows = new TreeMap<>();
    private final NavigableMap<HybridTime, List<FeedChange>> unapplied = new TreeMap<>();
    private HybridTime resolved = HybridTime.ZERO;

    /// Reads the catalog as of `start`, or else as of now.
    CatalogFeed(
            CapstanClient client,
            String database,
            Optional<HybridTime> start,
            FeedOptions ofRows,
            Duration deadline) {
        keyspace = KeyspaceNames.ofDatabase(database);
        FeedOptions options =
                FeedOptions.DEFAULT
                        .withPrefix(StorageKeys.CATALOG_ENTRIES)
                        .withFirstScan()
                        .withMaxLag(ofRows.maxLag())
                        .withResolvedInterval(
                                Duration.ofMillis(
                                        Math.max(
                                                MIN_INTERVAL_MILLIS,
                                                ofRows.resolvedInterval().toMillis() / 4)));
        feed = client.watch(keyspace, start.map(options::withStartTime).orElse(options));
        try {
            while (resolved.equals(HybridTime.ZERO))
                if (!read(deadline))
                    throw CapstanException.refused(
                            ErrorCode.NO_ANSWER,
                            "the catalog of database "
                                    + database
                                    + " was not read in time: "
                                    + feed.obstacle().orElse("retry"));
        } catch (CapstanException e) {
            feed.close();
            throw e;
        }
    }

    HybridTime startTime() {
        return feed.cursor().startTime();
    }

    /// The time that the catalog's shard has now.
    HybridTime present(CapstanClient client) {
        try (Feed fromNow =
                client.watch(
                        keyspace, FeedOptions.DEFAULT.withPrefix(StorageKeys.CATALOG_ENTRIES))) {
            return fromNow.cursor().startTime();
        }
    }

    /// All commits up to this time can be [applied][#applyNext].
    HybridTime resolved() {
        return resolved;
    }

    /// Waits for news; returns whether there was any.
    boolean read(Duration timeout) {
        FeedBatch batch = feed.next(timeout);
        for (FeedChange change : batch.changes()) {
            if (change.isFromScan()) apply(change);
            else unapplied.computeIfAbsent(change.time(), _ -> new ArrayList<>()).add(change);
        }
        HybridTime before = resolved;
        resolved = batch.resolved().orElse(before);
        return !batch.changes().isEmpty() || resolved.isAfter(before);
    }

    /// Applies the next commit that is complete, and returns its time.
    Optional<HybridTime> applyNext() {
        if (unapplied.isEmpty() || unapplied.firstKey().isAfter(resolved)) return Optional.empty();
        Map.Entry<HybridTime, List<FeedChange>> commit = unapplied.pollFirstEntry();
        commit.getValue().forEach(this::apply);
        return Optional.of(commit.getKey());
    }

    /// [#applyNext], which is empty only if there is no further commit up to `time`.
    Optional<HybridTime> applyNextUpTo(HybridTime time, Duration timeout) {
        while (true) {
            Optional<HybridTime> commit = applyNext();
            if (commit.isPresent() || !time.isAfter(resolved)) return commit;
            if (!read(timeout))
                throw CapstanException.refused(
                        ErrorCode.NO_ANSWER,
                        "the catalog was not read in time: " + obstacle().orElse("retry"));
        }
    }

    private void apply(FeedChange change) {
        change.row()
                .ifPresentOrElse(
                        row -> rows.put(change.key(), row.value()),
                        () -> rows.remove(change.key()));
    }

    /// A restore that has only closed the database may yet give up, and leave it as it was.
    boolean isBeingRestored() {
        return StoredCatalog.stageOf(rows.get(StoredCatalog.RESTORE_MARK))
                == StoredCatalog.Stage.OVERWRITING;
    }

    SqlCatalog catalog() {
        return StoredCatalog.ofEntries(keyspace, rows);
    }

    Optional<String> obstacle() {
        return feed.obstacle();
    }

    @Override
    public void close() {
        feed.close();
    }
}
