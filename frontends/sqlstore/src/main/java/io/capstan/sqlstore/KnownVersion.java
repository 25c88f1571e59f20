package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import java.time.Duration;

/// The cluster's version as this node knows it. That only rises, so any replica can prove a
/// feature. Many threads call it at once.
final class KnownVersion {
    private static final Duration RECHECK = Duration.ofSeconds(1);

    private final CapstanClient client;
    private volatile long version;
    private volatile long askedNanos;

    KnownVersion(CapstanClient client) {
        this.client = client;
        askedNanos = client.runtime().monotonicNanos() - RECHECK.toNanos();
    }

    /// Never waits; a later call may know better.
    boolean has(Feature feature) {
        if (version >= feature.since()) return true;
        long now = client.runtime().monotonicNanos();
        if (now - askedNanos < RECHECK.toNanos()) return false;
        askedNanos = now;
        var _ =
                client.systemTable()
                        .getAsync(CatalogKeys.CLUSTER_VERSION, ReadOptions.at(Consistency.EVENTUAL))
                        .thenAccept(row -> row.ifPresent(found -> raise(found.value().longAt(0))));
        return false;
    }

    synchronized void raise(long found) {
        version = Math.max(version, found);
    }
}
