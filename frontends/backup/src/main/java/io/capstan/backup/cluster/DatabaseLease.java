package io.capstan.backup.cluster;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClientRuntime;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.layout.TemporaryDatabase;
import java.time.Duration;

/// Declares a [TemporaryDatabase], and keeps the cluster from dropping it until this is closed or
/// the process ends.
public final class DatabaseLease implements AutoCloseable {
    private static final Duration LENGTH = Duration.ofMinutes(2);
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(10);

    private final ClientRuntime runtime;
    private final Table main;

    /// How far the cluster's clock is ahead of this machine's.
    private final long leadMillis;

    private volatile boolean isClosed;

    public DatabaseLease(CapstanClient client, String keyspace) {
        runtime = client.runtime();
        main = client.table(keyspace);
        leadMillis = Snapshot.clusterTime(client).millis() - runtime.wallMillis();
        if (Snapshot.clusterVersion(client) < Feature.BACKUP_SUPPLEMENTS.since()) return;
        main.put(TemporaryDatabase.KEY, row());
        runtime.scheduleOutsideLoop(RENEWAL_INTERVAL, this::renew);
    }

    /// The next renewal makes up for one that fails.
    private void renew() {
        if (isClosed) return;
        runtime.scheduleOutsideLoop(RENEWAL_INTERVAL, this::renew);
        var _ = main.putAsync(TemporaryDatabase.KEY, row());
    }

    private Bytes row() {
        return new TemporaryDatabase(
                        main.name(), (runtime.wallMillis() + leadMillis + LENGTH.toMillis()) * 1000)
                .encode();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
