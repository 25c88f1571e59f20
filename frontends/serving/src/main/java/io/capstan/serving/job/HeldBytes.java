package io.capstan.serving.job;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.StatisticsReader;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.OptionalLong;

/// Measures the [StandingJob.Growth] of a job that is behind or paused, so that its hold cannot
/// fill the disks.
record HeldBytes(CapstanClient client, StandingJob job) {
    /// A job that is less behind is not measured.
    private static final long MIN_LAG_MILLIS = 30_000;

    boolean isDue() {
        return isBehind() || !job.growth().equals(StandingJob.Growth.NONE);
    }

    private boolean isBehind() {
        return !hold().tables().isEmpty()
                && now().millis() - hold().since().millis() > MIN_LAG_MILLIS;
    }

    void measure() {
        try {
            StandingJob.Growth growth = isBehind() ? growth() : StandingJob.Growth.NONE;
            if (growth.equals(job.growth())) return;
            var stored = new StoredJobs(client);
            stored.find(job.key())
                    .filter(row -> row.id() == job.id())
                    .ifPresent(row -> stored.replace(row, row.with(growth)));
        } catch (CapstanException _) {
            // The next measurement comes soon.
        }
    }

    private StandingJob.Growth growth() {
        StandingJob.Growth before = job.growth();
        StatisticsReader sizes = StatisticsReader.of(client);
        long total = 0;
        for (TableEntry table : client.tables()) {
            if (table.id().equals(TableId.SYSTEM) || !hold().keeps(table.name(), now())) continue;
            OptionalLong bytes = sizes.bytes(table.id(), List.of(KeyRange.ALL));
            if (bytes.isEmpty()) return before;
            total += bytes.getAsLong();
        }
        if (hold().since().isAfter(before.from()))
            return new StandingJob.Growth(now(), total, 0, false);
        // The tables shrink once their versions are removed, but a new hold brings none back.
        long grown =
                Math.max(before.isOverLimit() ? before.bytes() : 0, total - before.baseBytes());
        return new StandingJob.Growth(
                before.from(),
                before.baseBytes(),
                grown,
                grown > new ClusterJobs(client).settings().maxHeldBytes());
    }

    private StandingJob.Hold hold() {
        return job.checkpoint().hold();
    }

    private HybridTime now() {
        return HybridTime.ofMillis(client.runtime().wallMillis());
    }
}
