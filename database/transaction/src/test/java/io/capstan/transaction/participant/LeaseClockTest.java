package io.capstan.transaction.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.transaction.TransactionLimits;
import org.junit.jupiter.api.Test;

class LeaseClockTest {
    private static final long LEASE = TransactionLimits.LOCK_LEASE.toNanos();

    private final LeaseClock clock = new LeaseClock();
    private final long start = clock.nanosAt(0);

    @Test
    void theTimeBetweenRegularTicksCountsInFull() {
        for (long now = 0; now < LEASE; now += LEASE / 150) clock.nanosAt(now);
        assertThat(clock.nanosAt(LEASE) - start).isEqualTo(LEASE);
    }

    @Test
    void aLongPauseLeavesTimeForARenewal() {
        assertThat(clock.nanosAt(100 * LEASE) - start).isLessThan(LEASE / 4);
    }
}
