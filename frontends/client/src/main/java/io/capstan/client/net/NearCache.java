package io.capstan.client.net;

import io.capstan.client.cache.NearCacheCore;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.feed.FeedRules;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/// Rows of one table in this process, from [CapstanClient#nearCache]. A feed invalidates them. A
/// read is answered here only while that feed proves its bound, and otherwise by the cluster.
/// `docs/use/caches.md` has the guarantees. Many threads may use it at once.
public final class NearCache implements AutoCloseable {
    /// `misses`: reads that went to the cluster. `obstacle`: why the feed has ended or waits.
    public record Statistics(long hits, long misses, long bytes, Optional<String> obstacle) {}

    /// The default of the nodes' `clock.max_error`.
    static final Duration USUAL_CLOCK_ERROR = Duration.ofMillis(250);

    private final Table table;
    private final ClientRuntime runtime;
    private final EventLoopPort port;
    private final NearCacheCore core;

    NearCache(
            ClientEventLoop connection,
            Table table,
            long maxBytes,
            Duration clockError,
            Duration deadline) {
        if (maxBytes <= 0 || clockError.isNegative())
            throw new IllegalArgumentException(
                    "a near cache needs a positive size, and a clock error that is not negative");
        Optional<Refusal> refusal = FeedRules.refusal(table.entry());
        if (refusal.isPresent()) throw CapstanException.of(refusal.get());
        if (!table.policy().has(Trait.ONE_ORDER))
            throw CapstanException.refused(
                    ErrorCode.FEED_UNSUPPORTED,
                    "the feed of table "
                            + table.name()
                            + " has no resolved time, so it proves no bound for a near cache; use a table with a leader");
        this.table = table;
        runtime = connection.runtime();
        port = new EventLoopPort(connection, deadline);
        NearCacheCore.Context context =
                new NearCacheCore.Context() {
                    @Override
                    public TableEntry table() {
                        return table.entry();
                    }

                    @Override
                    public void clusterTime(Consumer<HybridTime> then) {
                        var unused =
                                connection
                                        .clusterTimeAsync()
                                        .thenAccept(time -> port.run(() -> then.accept(time)));
                    }
                };
        core = new NearCacheCore(port, context, maxBytes, clockError);
        port.run(core::start);
    }

    /// Reads at `bounded(staleness)`: the answer includes every write that was acknowledged longer
    /// ago.
    public Optional<Row> get(Bytes key, Duration staleness) {
        return CapstanClient.await(getAsync(key, staleness));
    }

    public CompletionStage<Optional<Row>> getAsync(Bytes key, Duration staleness) {
        if (staleness.isNegative())
            throw new IllegalArgumentException("the staleness must not be negative");
        CompletableFuture<Optional<Row>> row = runtime.newFuture();
        port.run(() ->
                core.get(
                        key,
                        staleness,
                        row::complete,
                        failure -> row.completeExceptionally(CapstanException.of(failure))));
        return row;
    }

    /// Writes to the table. Afterwards the cache does not have the row's earlier value.
    public void put(Bytes key, Bytes value) {
        write(key, () -> table.put(key, value));
    }

    public void put(Bytes key, Bytes value, Duration ttl) {
        write(key, () -> table.put(key, value, ttl));
    }

    public void delete(Bytes key) {
        write(key, () -> table.delete(key));
    }

    private void write(Bytes key, Runnable write) {
        try {
            write.run();
        } finally {
            invalidate(key);
        }
    }

    /// Forgets a row at once, without waiting for the feed: after a transaction has written it,
    /// say.
    public void invalidate(Bytes key) {
        port.run(() -> core.invalidate(key));
    }

    public Statistics statistics() {
        return port.call(
                () -> new Statistics(core.hits(), core.misses(), core.bytes(), core.obstacle()));
    }

    /// Ends the feed and frees the rows. Later reads go to the cluster.
    @Override
    public void close() {
        port.run(core::close);
    }
}
