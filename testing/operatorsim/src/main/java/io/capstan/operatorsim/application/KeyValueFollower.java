package io.capstan.operatorsim.application;

import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Feed;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedChange;
import io.capstan.operatorsim.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Follows a feed, and continues from its cursor, or else from its resolved time.
final class KeyValueFollower implements ChangeReader {
    static final Duration WAIT = Duration.ofMillis(300);

    private final Cluster cluster;
    private final String table;
    private final boolean prefersTime;
    private FeedOptions position = FeedOptions.DEFAULT.withFirstScan();

    KeyValueFollower(Cluster cluster, String table) {
        this.cluster = cluster;
        this.table = table;
        prefersTime = cluster.random.chance(0.3);
    }

    @Override
    public Optional<String> advance(SortedMap<Integer, Long> mirror) {
        return cluster.call(process -> {
            try (Feed feed = process.client().watch(table, position)) {
                long end = cluster.threads.nowMillis() + WAIT.toMillis();
                while (cluster.threads.nowMillis() < end) {
                    FeedBatch batch = feed.next(WAIT);
                    for (FeedChange change : batch.changes())
                        mirror.compute(
                                KeyValues.number(change.key()),
                                (_, _) ->
                                        change.row()
                                                .map(row -> Long.valueOf(row.value().utf8()))
                                                .orElse(null));
                    position =
                            batch.resolved()
                                    .filter(_ -> prefersTime)
                                    .map(FeedOptions.DEFAULT::withStartTime)
                                    .orElse(
                                            FeedOptions.DEFAULT.withCursor(
                                                    FeedCursor.parse(feed.cursor().toString())));
                }
                return Optional.empty();
            } catch (CapstanException error) {
                return endOf(error);
            }
        });
    }

    @Override
    public boolean keepsOnlyTime() {
        return position.cursor().isEmpty();
    }

    static Optional<String> endOf(CapstanException error) {
        if (error.code()
                .filter(List.of(ErrorCode.FEED_BEHIND, ErrorCode.FEED_ENDED)::contains)
                .isEmpty()) throw error;
        return Optional.of(String.valueOf(error.getMessage()));
    }
}
