package io.capstan.client.net;

import io.capstan.client.SessionTokenText;
import io.capstan.client.feed.FeedReader;
import io.capstan.client.transaction.SnapshotInUse;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.Trait;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedFollower;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.id.ClusterId;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// The changes of a table, from [CapstanClient#watch]. It waits out failovers, moves and splits. An
/// error ends it; it never leaves a change out. `docs/use/feeds.md` has the guarantees.
///
/// Any thread may use it, but only one at a time may wait for a batch.
public final class Feed implements AutoCloseable {
    /// A longer timeout counts as this one.
    private static final Duration MAX_TIMEOUT = Duration.ofDays(365);

    private final ClientRuntime runtime;
    private final EventLoopPort port;
    private final FeedFollower follower;
    private final FeedReader reader;
    private final FeedTable table;
    private final SnapshotInUse oldest = new SnapshotInUse();
    private final CompletableFuture<Feed> opened;
    private @Nullable CompletableFuture<FeedBatch> awaited;
    private Runnable cancelTimeout = () -> {};
    private @Nullable CapstanException failure;

    /// Until the next call, the reader may look up other rows as of the changes in its batch.
    private HybridTime batchSince = HybridTime.MAX;

    private Feed(
            ClientEventLoop connection, TableEntry entry, FeedOptions options, Duration deadline) {
        runtime = connection.runtime();
        port = new EventLoopPort(connection, deadline);
        follower = new FeedFollower(cluster(connection), entry, options);
        reader = new FeedReader(port, entry.id(), follower, this::answered);
        table = new FeedTable(connection, port, entry, this::end);
        opened = runtime.newFuture();
        if (entry.policy().has(Trait.ONE_ORDER))
            new HeldVersions(port, connection, List.of(entry.id()), options.maxLag()).add(oldest);
    }

    private static ClusterId cluster(ClientEventLoop connection) {
        return SessionTokenText.parse(connection.exportSession())
                        instanceof ParseResult.Value<SessionTokenText.ClusterToken> session
                ? session.value().cluster()
                : ClusterId.UNKNOWN;
    }

    static CompletionStage<Feed> open(
            ClientEventLoop connection, TableEntry table, FeedOptions options, Duration deadline) {
        Feed feed = new Feed(connection, table, options, deadline);
        feed.port.run(() -> feed.start(deadline));
        return feed.opened;
    }

    private void start(Duration deadline) {
        follower.failure().ifPresent(why -> end(table.explain(why)));
        if (failure != null) return;
        oldest.set(follower.oldestTime());
        reader.start();
        table.startChecks();
        port.schedule(
                deadline,
                () -> {
                    if (!opened.isDone()) end(table.notOpened(follower.obstacle()));
                });
    }

    private void answered() {
        follower.failure().ifPresent(why -> end(table.explain(why)));
        if (failure != null) return;
        if (follower.isOpen()) opened.complete(this);
        oldest.set(HybridTime.min(batchSince, follower.oldestTime()));
        if (awaited != null) take();
    }

    private void take() {
        HybridTime since = follower.oldestTime();
        reader.take()
                .ifPresent(batch -> {
                    if (!batch.changes().isEmpty()) batchSince = since;
                    deliver(batch);
                });
    }

    /// Waits for changes or a later resolved time. After `timeout` it returns a batch without
    /// changes. Throws a [CapstanException] once the feed has ended.
    public FeedBatch next(Duration timeout) {
        return CapstanClient.await(nextAsync(timeout));
    }

    /// Like [#next]. The batch counts as delivered once the stage has completed.
    public CompletionStage<FeedBatch> nextAsync(Duration timeout) {
        return port.call(() -> {
            if (awaited != null)
                throw new IllegalStateException("another call is waiting for this feed's batch");
            CompletableFuture<FeedBatch> batch = runtime.newFuture();
            if (failure != null) {
                batch.completeExceptionally(failure);
                return batch;
            }
            awaited = batch;
            batchSince = HybridTime.MAX;
            take();
            if (!batch.isDone()) startTimeout(batch, timeout);
            return batch;
        });
    }

    private void startTimeout(CompletableFuture<FeedBatch> batch, Duration timeout) {
        Runnable giveUp =
                () -> {
                    if (!batch.isDone() && awaited != null)
                        deliver(new FeedBatch(List.of(), follower.resolved()));
                };
        try {
            Duration wait = timeout.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : timeout;
            cancelTimeout = runtime.schedule(wait, () -> port.run(giveUp));
        } catch (RejectedExecutionException e) {
            end(table.clientClosed());
        }
    }

    private void deliver(FeedBatch batch) {
        CompletableFuture<FeedBatch> future = Objects.requireNonNull(awaited);
        awaited = null;
        cancelTimeout.run();
        future.complete(batch);
    }

    /// The position right after the batches that were delivered so far. Store it once they are
    /// processed. It stays available after the feed has ended.
    public FeedCursor cursor() {
        return port.call(follower::cursor);
    }

    /// Whether the [#cursor] must be stored before the next batch is processed, even if the last
    /// one was empty. A table without one order may then deliver older states of rows, which a feed
    /// from an earlier cursor would not correct.
    public boolean hasGoneBack() {
        return port.call(follower::hasGoneBack);
    }

    /// Why some shard does not answer at present; empty if all do. The feed keeps trying.
    public Optional<String> obstacle() {
        return port.call(follower::obstacle);
    }

    private void end(CapstanException why) {
        if (failure != null) return;
        failure = why;
        reader.close();
        table.stopChecks();
        oldest.end();
        cancelTimeout.run();
        opened.completeExceptionally(why);
        if (awaited != null) awaited.completeExceptionally(why);
        awaited = null;
    }

    /// Ends the feed. A call that waits for a batch fails with `CAP-2103`.
    @Override
    public void close() {
        port.run(() -> end(table.feedClosed()));
    }
}
