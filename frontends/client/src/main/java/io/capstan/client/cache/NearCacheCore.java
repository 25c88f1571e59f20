package io.capstan.client.cache;

import io.capstan.client.ClientRequest;
import io.capstan.client.Requests;
import io.capstan.client.feed.FeedReader;
import io.capstan.client.transaction.TransactionPort;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.feed.FeedBatch;
import io.capstan.core.feed.FeedFollower;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers reads at `bounded(d)` from rows in the client, while a feed of the table proves the
/// bound. Otherwise it passes them on. Like the port's callbacks, its methods run one at a time.
///
/// Invariants
/// 1. A cached row includes every change that the feed has delivered. It comes from a linearizable
///    read that began after the feed's start, and each later change removes it ([CachedRows]).
/// 2. When a feed ends, for whatever reason, all rows go. Another feed starts after a pause.
public final class NearCacheCore {
    /// What the cache needs beside its port.
    public interface Context {
        TableEntry table();

        /// Passes the newest time that a node has reported, or a later one, as a callback of the
        /// port.
        void clusterTime(Consumer<HybridTime> then);
    }

    private static final FeedOptions FEED =
            FeedOptions.DEFAULT.withResolvedInterval(Duration.ofMillis(100));
    private static final Duration RESTART_PAUSE = Duration.ofSeconds(1);

    private final TransactionPort port;
    private final Context context;
    private final Duration clockError;
    private final CachedRows rows;
    private Freshness freshness;
    private @Nullable FeedReader reader;
    private Optional<String> obstacle = Optional.empty();
    private boolean isClosed;
    private long hits;
    private long misses;

    public NearCacheCore(
            TransactionPort port, Context context, long maxBytes, Duration clockError) {
        this.port = port;
        this.context = context;
        this.clockError = clockError;
        rows = new CachedRows(maxBytes);
        freshness = new Freshness(clockError);
    }

    public void start() {
        if (isClosed) return;
        TableEntry table = context.table();
        FeedFollower follower = new FeedFollower(ClusterId.UNKNOWN, table, FEED);
        reader =
                new FeedReader(
                        new TimedPort(freshness),
                        table.id(),
                        follower,
                        () -> feedAnswered(follower));
        reader.start();
        feedAnswered(follower);
    }

    private void feedAnswered(FeedFollower follower) {
        if (reader == null) return;
        obstacle = follower.failure().map(Refusal::message).or(follower::obstacle);
        if (follower.failure().isPresent()) {
            endFeed();
            port.schedule(RESTART_PAUSE, this::start);
            return;
        }
        for (Optional<FeedBatch> batch = reader.take(); batch.isPresent(); batch = reader.take()) {
            for (FeedChange change : batch.get().changes()) rows.invalidate(change.key());
            batch.get().resolved().ifPresent(freshness::resolved);
        }
    }

    private void endFeed() {
        if (reader != null) reader.close();
        reader = null;
        rows.clear();
        freshness = new Freshness(clockError);
    }

    /// From now on all reads are passed on.
    public void close() {
        isClosed = true;
        endFeed();
    }

    /// If the cache has the row, `found` runs before this returns.
    public void get(
            Bytes key,
            Duration bound,
            Consumer<Optional<Row>> found,
            Consumer<NodeOutcome> failed) {
        long now = port.monotonicNanos();
        Consistency level = new Consistency.Bounded(bound);
        boolean isProven =
                freshness.proves(bound, now)
                        && context.table().policy().floor().map(level::isAtLeast).orElse(true);
        CachedRows.Cached cached = isProven ? rows.find(key) : null;
        if (cached != null
                && cached.row()
                        .filter(row -> row.isExpiredAt(freshness.latestTime(now)))
                        .isEmpty()) {
            hits++;
            found.accept(cached.row());
            return;
        }
        misses++;
        if (isProven) fill(key, level, found, failed);
        else read(key, level, found, failed);
    }

    private void fill(
            Bytes key,
            Consistency level,
            Consumer<Optional<Row>> found,
            Consumer<NodeOutcome> failed) {
        long fill = rows.beginFill(key);
        read(
                key,
                Consistency.LINEARIZABLE,
                row -> {
                    rows.finishFill(key, fill, row);
                    found.accept(row);
                },
                unused -> {
                    rows.abandonFill(key, fill);
                    read(key, level, found, failed);
                });
    }

    private void read(
            Bytes key,
            Consistency level,
            Consumer<Optional<Row>> found,
            Consumer<NodeOutcome> failed) {
        port.submit(
                new ClientRequest(
                        context.table().id(),
                        ShardId.NONE,
                        List.of(level),
                        Requests.get(key),
                        TraceContext.NONE,
                        port.requestDeadline()),
                outcome -> {
                    if (outcome instanceof Outcome.Done done
                            && done.result() instanceof Result.Rows answer)
                        found.accept(answer.rows().stream().findFirst());
                    else failed.accept(outcome);
                });
    }

    /// The client's own write of the key has ended, perhaps with an unknown outcome.
    public void invalidate(Bytes key) {
        rows.invalidate(key);
    }

    public long hits() {
        return hits;
    }

    public long misses() {
        return misses;
    }

    public long bytes() {
        return rows.bytes();
    }

    /// Why the feed has ended or waits; empty while it works.
    public Optional<String> obstacle() {
        return obstacle;
    }

    /// The port of one feed. It tells when each poll was sent, and what time it was afterwards.
    private final class TimedPort implements TransactionPort {
        private final Freshness told;

        TimedPort(Freshness told) {
            this.told = told;
        }

        @Override
        public void submit(ClientRequest request, Consumer<NodeOutcome> then) {
            long sent = port.monotonicNanos();
            port.submit(
                    request,
                    outcome -> {
                        if (outcome instanceof Outcome.Done)
                            context.clusterTime(time -> told.answered(sent, time));
                        then.accept(outcome);
                    });
        }

        @Override
        public long monotonicNanos() {
            return port.monotonicNanos();
        }

        @Override
        public Duration requestDeadline() {
            return port.requestDeadline();
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            port.schedule(delay, task);
        }
    }
}
