package io.capstan.backup.cluster;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.format.Feature;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A time after all writes to these tables so far, and before all that the client makes next.
public record UndoPoint(List<String> tables, Instant time) {
    /// Empty without tables, and in a cluster that cannot read the past.
    public static Optional<UndoPoint> take(CapstanClient client, List<String> tables) {
        if (tables.isEmpty()
                || client.systemTable()
                        .get(CatalogKeys.CLUSTER_VERSION)
                        .filter(row -> row.value().longAt(0) >= Feature.TRANSACTIONS.since())
                        .isEmpty()) return Optional.empty();
        long millis = newestMillis(client, tables);
        // Users name whole milliseconds, so the next write must be in a later one.
        while (newestMillis(client, tables) <= millis) client.runtime().sleep(Duration.ofMillis(1));
        return Optional.of(new UndoPoint(tables, Instant.ofEpochMilli(millis)));
    }

    private static long newestMillis(CapstanClient client, List<String> tables) {
        return new Snapshot(client, new TableSelection(tables), Optional.empty()).time().millis();
    }
}
