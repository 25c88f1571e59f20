package io.capstan.backup.schedule;

import io.capstan.core.time.HybridTime;
import java.time.Duration;

/// The growing pause after a backup has failed.
final class RetryDelay {
    private static final long MIN_MILLIS = 2_000;

    private final long maxMillis;
    private long millis = MIN_MILLIS;
    private HybridTime end = HybridTime.ZERO;

    RetryDelay(Duration longest) {
        maxMillis = longest.toMillis();
    }

    boolean lastsAt(HybridTime now) {
        return end.isAfter(now);
    }

    void succeeded() {
        millis = MIN_MILLIS;
    }

    void failed(HybridTime now) {
        end = now.plusMillis(millis);
        millis = Math.min(2 * millis, maxMillis);
    }
}
