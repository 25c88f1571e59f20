package io.capstan.client.net;

import io.capstan.client.transaction.SnapshotInUse;
import io.capstan.client.transaction.VersionHolder;
import io.capstan.core.Internal;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Lets long readers keep the versions of their snapshots beyond their tables' `version_age`. SQL
/// and backups use it; many threads may call it at once.
///
/// It does its best and never fails. If the system group has no majority, or the user may not read
/// the tables, nothing is held, and a read of versions that are gone fails with `CAP-1202`.
public final class HeldVersions implements AutoCloseable {
    private final EventLoopPort port;
    private final ClientRuntime runtime;
    private final VersionHolder holder;

    HeldVersions(
            EventLoopPort port, ClientEventLoop connection, List<TableId> tables, Duration maxAge) {
        this.port = port;
        runtime = connection.runtime();
        // Asking for the cluster's time waits for the loop, which may be waiting for the port.
        long offsetMillis = connection.clusterTime().millis() - runtime.wallMillis();
        Supplier<HybridTime> clusterTime =
                () -> HybridTime.ofMillis(runtime.wallMillis() + offsetMillis);
        holder = new VersionHolder(port, runtime::randomLong, clusterTime, tables, maxAge);
    }

    /// Holds each snapshot of the transaction for as long as it uses it.
    public void follow(Transaction transaction) {
        add(transaction.snapshotInUse());
    }

    /// Holds this time until [#close].
    public void add(HybridTime time) {
        SnapshotInUse snapshot = new SnapshotInUse();
        snapshot.set(time);
        add(snapshot);
    }

    /// Holds whatever time the reader uses, until it has ended.
    void add(SnapshotInUse snapshot) {
        port.run(() -> holder.follow(snapshot));
    }

    /// Lets the hold outlast its reader by this time instead of a minute. Call it at once.
    @Internal
    public void useLease(Duration time) {
        port.run(() -> holder.useLease(time));
    }

    /// For a reader that another may succeed: the hold stays until its lease runs out, despite
    /// [#close].
    @Internal
    public void leave() {
        port.run(holder::leave);
    }

    /// Waits for the nodes to release the versions, but only for a few seconds.
    @Override
    public void close() {
        CompletableFuture<Boolean> released = runtime.newFuture();
        port.run(() -> holder.release(() -> released.complete(true)));
        var unused = CapstanClient.await(released);
    }
}
