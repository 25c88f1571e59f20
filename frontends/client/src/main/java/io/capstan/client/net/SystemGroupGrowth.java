package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.core.catalog.SystemGroupSize;
import java.time.Duration;

/// A new table with many replicas makes the system group grow. Whoever prints the table's
/// guarantees waits for that first, so that they hold from then on.
public final class SystemGroupGrowth {

    /// Growing takes longer only if a node that the group needs is down.
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private SystemGroupGrowth() {}

    /// Waits a little for the size that a table with so many replicas asks for, and returns the
    /// number of voters. If the catalog cannot be read, it returns the one voter that is certain.
    public static int await(CapstanClient client, int replicas) {
        long untilNanos = client.runtime().monotonicNanos() + MAX_WAIT.toNanos();
        int voters = 1;
        try {
            while (true) {
                voters = client.catalog(ReadOptions.DEFAULT).systemVoters();
                if (voters >= SystemGroupSize.forNodes(replicas)
                        || client.runtime().monotonicNanos() - untilNanos >= 0) return voters;
                client.runtime().sleep(POLL_INTERVAL);
            }
        } catch (CapstanException unavailable) {
            return voters;
        }
    }
}
