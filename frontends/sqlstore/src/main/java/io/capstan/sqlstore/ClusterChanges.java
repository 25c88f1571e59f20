package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Feed;
import io.capstan.client.net.Table;
import io.capstan.core.consistency.Trait;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.feed.FeedSpans;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.store.KvConversions;
import io.capstan.sql.store.KvConversions.Change;
import io.capstan.sql.store.KvException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The feed from which a conversion copies a table.
final class ClusterChanges implements KvConversions.Changes {
    /// Short, because the table's writers wait during the last round.
    private static final Duration POLL_WAIT = Duration.ofMillis(20);

    private static final FeedOptions OPTIONS = FeedOptions.DEFAULT.withResolvedInterval(POLL_WAIT);

    private final CapstanClient client;
    private final Keyspaces keyspaces;
    private final Table table;
    private final KeyRange keys;
    private final boolean hasOneOrder;
    private Feed feed;

    ClusterChanges(CapstanClient client, Keyspaces keyspaces, Table table, KeyRange keys) {
        this.client = client;
        this.keyspaces = keyspaces;
        this.table = table;
        this.keys = keys;
        hasOneOrder = table.policy().has(Trait.ONE_ORDER);
        feed =
                client.watch(
                        table.name(), OPTIONS.withKeys(keys.from(), keys.until()).withFirstScan());
    }

    @Override
    public void catchUp(Consumer<List<Change>> rows, Consumer<Optional<String>> onIdle) {
        try {
            if (hasOneOrder) {
                readPast(now(), rows, onIdle);
                return;
            }
            // No clock tells whether a replica has answered before this call. So the answers under
            // way are discarded, and each shard ends the pass that it is in, and then a whole one.
            feed.close();
            feed = client.watch(table.name(), OPTIONS.withCursor(feed.cursor()));
            for (int pass = 0; pass < 2; pass++)
                readPast(FeedSpans.latest(feed.cursor().spans()), rows, onIdle);
        } catch (CapstanException failure) {
            if (!failure.is(ErrorCode.FEED_ENDED) && !failure.is(ErrorCode.FEED_BEHIND))
                throw keyspaces.translate(failure);
            throw new KvException(
                    KvException.Kind.SERIALIZATION,
                    "the table's storage changed during its conversion; run the statement again");
        }
    }

    /// Not before any commit that this node has seen.
    private HybridTime now() {
        return client.transact(snapshot -> {
            var _ = snapshot.get(table, keys.from());
            return snapshot.snapshotTime();
        });
    }

    private void readPast(
            HybridTime time, Consumer<List<Change>> rows, Consumer<Optional<String>> onIdle) {
        while (!hasPassed(time)) {
            List<FeedChange> changes = feed.next(POLL_WAIT).changes();
            if (changes.isEmpty()) onIdle.accept(feed.obstacle());
            else rows.accept(changes.stream().map(this::stateOf).toList());
        }
    }

    private boolean hasPassed(HybridTime time) {
        List<FeedSpan> spans = feed.cursor().spans();
        return !FeedSpans.needScan(spans) && FeedSpans.earliest(spans).isAfter(time);
    }

    private Change stateOf(FeedChange change) {
        return new Change(
                change.key(),
                change.row().map(Row::value).orElse(null),
                hasOneOrder && change.isFromScan(),
                change.row().map(Expiry::of).orElse(Expiry.NONE));
    }

    @Override
    public void close() {
        feed.close();
    }
}
