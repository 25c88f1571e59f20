package io.capstan.sim.overload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The nodes are back to normal after five seconds.
class RetryStormTest {
    private static final int SECONDS = 14;

    @Test
    @Tag("slow")
    void withoutProtectionTheStormOutlastsItsCause() {
        RetryStorm.Second last = RetryStorm.play(1, false, SECONDS).getLast();
        assertThat(last.sent()).isGreaterThan(2 * RetryStorm.JOBS_PER_SECOND);
        assertThat(last.succeeded()).isLessThan(RetryStorm.JOBS_PER_SECOND / 10);
    }

    @Test
    @Tag("slow")
    void withProtectionItEnds() {
        assertThat(RetryStorm.hasEnded(RetryStorm.play(1, true, SECONDS))).isTrue();
    }
}
