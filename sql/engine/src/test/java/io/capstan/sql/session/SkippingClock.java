package io.capstan.sql.session;

import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/// The real time, by which the store dates its commits, plus what a test has skipped.
final class SkippingClock implements Environment {
    private final Random random = new Random(1);
    private long skippedMillis;

    void skip(long millis) {
        skippedMillis += millis;
    }

    @Override
    public long unixMicros() {
        return 1000 * (System.currentTimeMillis() + skippedMillis);
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    @Override
    public void sleep(long millis) {
        LockSupport.parkNanos(1_000_000 * millis);
    }
}
