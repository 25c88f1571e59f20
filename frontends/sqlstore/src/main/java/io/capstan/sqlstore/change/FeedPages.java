package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.api.SqlChanges;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sqlstore.StoreFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Opens a [SqlFeed] for one page of changes.
public record FeedPages(CapstanClient client) implements SqlChanges {
    /// A page ends with the batch that reaches either limit.
    private static final int PAGE_CHANGES = 10_000;

    private static final int PAGE_BYTES = 4 << 20;

    /// After so long a page ends although the feed has not reached the snapshot.
    private static final long CATCH_UP_MILLIS = 10_000;

    private static final Duration POLL = Duration.ofMillis(50);

    @Override
    public Page read(Wanted wanted, WaitLimit limit) {
        try (SqlFeed feed = open(wanted)) {
            return page(feed, wanted, limit);
        } catch (CapstanException failure) {
            throw translate(failure);
        }
    }

    @Override
    public long startOf(Wanted wanted) {
        return List.of(SCAN, NOW).contains(wanted.cursor())
                ? wanted.snapshot()
                : SqlFeed.oldestTime(parse(wanted.cursor())).orElseThrow().value();
    }

    private SqlFeed open(Wanted wanted) {
        FeedOptions options = FeedOptions.DEFAULT.withResolvedInterval(POLL);
        boolean scans = wanted.cursor().equals(SCAN);
        boolean starts = scans || wanted.cursor().equals(NOW);
        if (starts) options = options.withStartTime(new HybridTime(wanted.snapshot()));
        return SqlFeed.ofOid(
                client,
                wanted.database(),
                wanted.tableOid(),
                starts ? List.of() : parse(wanted.cursor()),
                scans ? options.withFirstScan() : options);
    }

    private static List<SqlFeedCursor> parse(String cursor) {
        try {
            return SqlFeedCursor.parseAll(cursor);
        } catch (IllegalArgumentException invalid) {
            throw new SqlException(
                            SqlState.INVALID_PARAMETER_VALUE, String.valueOf(invalid.getMessage()))
                    .withHint("Pass the cursor of the last call, or begin with 'scan' or 'now'.");
        }
    }

    private Page page(SqlFeed feed, Wanted wanted, WaitLimit limit) {
        long startNanos = client.runtime().monotonicNanos();
        List<String> changes = new ArrayList<>();
        OptionalLong resolved = OptionalLong.empty();
        for (long bytes = 0; ; limit.check()) {
            SqlFeed.Batch batch;
            try {
                batch =
                        feed.next(
                                POLL,
                                wanted.hiddenColumns(),
                                needed -> {
                                    wanted.memory().accept(needed);
                                    return true;
                                });
            } catch (CapstanException end) {
                if (changes.isEmpty()) throw end;
                return new Page(changes, feed.cursor(), resolved, true); // The next call fails.
            }
            changes.addAll(batch.lines());
            bytes += batch.lines().stream().mapToLong(String::length).sum();
            if (batch.resolved().isPresent())
                resolved = OptionalLong.of(batch.resolved().get().value());
            if (feed.hasGoneBack()) return new Page(changes, feed.cursor(), resolved, true);
            boolean hasMore = feed.reached().value() < wanted.snapshot();
            long millis = (client.runtime().monotonicNanos() - startNanos) / 1_000_000;
            boolean ends =
                    hasMore
                            ? millis >= CATCH_UP_MILLIS
                                    || changes.size() >= PAGE_CHANGES
                                    || bytes >= PAGE_BYTES
                            : millis >= wanted.waitMillis() || !changes.isEmpty();
            if (!ends) continue;
            Optional<String> obstacle = feed.obstacle();
            if (hasMore && changes.isEmpty() && obstacle.isPresent())
                throw new KvException(KvException.Kind.UNAVAILABLE, obstacle.get());
            return new Page(changes, feed.cursor(), resolved, hasMore);
        }
    }

    private static RuntimeException translate(CapstanException failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure.is(ErrorCode.FEED_ENDED) || failure.is(ErrorCode.FEED_BEHIND))
            return new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, message)
                    .withHint("Begin again with 'scan' in place of the cursor.");
        return failure.code().isEmpty()
                ? new KvException(KvException.Kind.UNAVAILABLE, message)
                : StoreFailures.translate(failure);
    }
}
