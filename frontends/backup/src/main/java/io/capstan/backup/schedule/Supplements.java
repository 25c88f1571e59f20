package io.capstan.backup.schedule;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.PartWriter;
import io.capstan.backup.log.UnsavedTables;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.format.Feature;
import io.capstan.core.time.HybridTime;
import java.time.Duration;

/// Saves tables without isolation as soon as they have new storage, which neither the last backup
/// nor the log has. One thread calls [#step], and another reads the problem.
final class Supplements {
    /// A restore reads the manifests of all. With more, a full backup is due.
    static final int MAX_PER_BACKUP = 256;

    private final PartWriter writer;
    private final RetryDelay delay = new RetryDelay(Duration.ofSeconds(30));
    private HybridTime last = HybridTime.ZERO;
    private volatile String problem = "";

    Supplements(PartWriter writer) {
        this.writer = writer;
    }

    /// Otherwise a full backup takes their place.
    static boolean areAllowed(CapstanClient client) {
        return Snapshot.clusterVersion(client) >= Feature.BACKUP_SUPPLEMENTS.since();
    }

    /// May be empty.
    String problem() {
        return problem;
    }

    void step(UnsavedTables unsaved) {
        if (!unsaved.remainAfter(last)) {
            problem = "";
            return;
        }
        if (delay.lastsAt(writer.now())) return;
        try {
            if (areAllowed(writer.client())) {
                var _ =
                        new BackupJob(writer.client(), writer.target(), writer.progress())
                                .supplement(unsaved.ids());
            }
            // The log's findings up to now may be from before the manifest was written.
            last = Snapshot.clusterTime(writer.client());
            delay.succeeded();
        } catch (BackupException | CapstanException e) {
            problem = "a table without isolation could not be saved: " + e.getMessage();
            delay.failed(writer.now());
        }
    }
}
