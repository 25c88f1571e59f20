package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Feed;
import io.capstan.core.Bytes;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.request.FeedChange;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.notification.Inbox;
import io.capstan.sql.notification.NotificationBatch;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// Follows the notifications of one database for all its listeners on this node. It has no thread,
/// and ends with its last listener.
///
/// A change feed has no order between keys. So the changes wait here until the feed's resolved time
/// has reached them, and then leave in the order of their timestamps.
///
/// Invariant: an inbox gets every batch from its [#add] on, or else a failure.
final class NotificationFeed {
    /// If more waits for a shard that does not answer, the listeners are closed.
    private static final long MAX_UNRESOLVED_BYTES = 64 << 20;

    private static final Duration BATCH_TIMEOUT = Duration.ofMinutes(1);

    private final CapstanClient client;
    private final CompletableFuture<Feed> opened;
    private final AtomicBoolean hasBegun = new AtomicBoolean();
    private final SortedMap<HybridTime, SortedSet<Bytes>> unresolved = new TreeMap<>();
    private long unresolvedBytes;

    /// Replaced as a whole, so that deliveries need no lock.
    private volatile List<Inbox> inboxes = List.of();

    private boolean hasEnded;

    NotificationFeed(CapstanClient client) {
        this.client = client;
        opened = client.runtime().newFuture();
    }

    /// False if the feed has ended.
    synchronized boolean add(Inbox inbox) {
        if (!hasEnded) inboxes = Stream.concat(inboxes.stream(), Stream.of(inbox)).toList();
        return !hasEnded;
    }

    /// Returns whether that has ended the feed.
    boolean remove(Inbox inbox) {
        synchronized (this) {
            inboxes = inboxes.stream().filter(other -> !other.equals(inbox)).toList();
            if (!inboxes.isEmpty()) return false;
            hasEnded = true;
        }
        var _ = opened.thenAccept(Feed::close);
        return true;
    }

    /// Afterwards, the feed has whatever commits later.
    void awaitOpen(String keyspace, WaitLimit limit) {
        if (!hasBegun.getAndSet(true)) open(keyspace);
        while (!StepWaiter.endsWithin(opened, StepWaiter.CHECK_MILLIS)) limit.check();
        var _ = StepWaiter.join(opened);
    }

    private void open(String keyspace) {
        try {
            FeedOptions options = FeedOptions.DEFAULT.withPrefix(NotificationBatch.KEY_PREFIX);
            Feed feed = client.watch(keyspace, options);
            opened.complete(feed);
            readOn(feed);
        } catch (RuntimeException failure) {
            end(String.valueOf(failure.getMessage()));
            opened.completeExceptionally(failure);
        }
    }

    private void readOn(Feed feed) {
        var _ =
                feed.nextAsync(BATCH_TIMEOUT)
                        .thenAccept(batch -> {
                            receive(batch);
                            client.runtime().execute(() -> readOn(feed));
                        })
                        .exceptionally(failure -> {
                            end(
                                    String.valueOf(
                                            Objects.requireNonNullElse(failure.getCause(), failure)
                                                    .getMessage()));
                            feed.close();
                            return null;
                        });
    }

    private void receive(FeedBatch batch) {
        for (FeedChange change : batch.changes()) {
            if (unresolved.computeIfAbsent(change.time(), _ -> new TreeSet<>()).add(change.key()))
                unresolvedBytes += change.key().length();
        }
        batch.resolved().ifPresent(this::deliverUpTo);
        if (unresolvedBytes > MAX_UNRESOLVED_BYTES)
            throw new KvException(
                    KvException.Kind.UNAVAILABLE, "a shard of the database does not answer");
    }

    private void deliverUpTo(HybridTime resolved) {
        while (!unresolved.isEmpty() && unresolved.firstKey().compareTo(resolved) <= 0) {
            SortedSet<Bytes> keys = unresolved.pollFirstEntry().getValue();
            for (Bytes key : keys) unresolvedBytes -= key.length();
            for (NotificationBatch batch : NotificationBatch.read(keys))
                for (Inbox inbox : inboxes) inbox.add(batch);
        }
    }

    private void end(String cause) {
        synchronized (this) {
            hasEnded = true;
        }
        for (Inbox inbox : inboxes) inbox.fail(cause);
    }
}
