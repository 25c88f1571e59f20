package io.capstan.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CircuitBreakerTest {

    private final CircuitBreaker breaker =
            new CircuitBreaker(
                    new CircuitBreaker.Settings(
                            3, Duration.ofNanos(100), Duration.ofNanos(300), Duration.ofNanos(50)));

    private void fail(int times, long now) {
        for (int i = 0; i < times; i++) breaker.failed(now);
    }

    @Test
    void onlyFailuresInARowOpenIt() {
        fail(2, 0);
        breaker.succeeded();
        fail(2, 0);
        assertThat(breaker.tryCall(0)).isTrue();

        fail(1, 0);
        assertThat(breaker.tryCall(99)).isFalse();
        assertThat(breaker.state(99)).isEqualTo(CircuitBreaker.State.OPEN);
    }

    @Test
    void oneProbeGoesAfterThePauseAndItsSuccessClosesIt() {
        fail(3, 0);
        fail(5, 90);
        assertThat(List.of(breaker.tryCall(100), breaker.tryCall(100)))
                .containsExactly(true, false);
        assertThat(breaker.state(100)).isEqualTo(CircuitBreaker.State.HALF_OPEN);

        breaker.succeeded();
        assertThat(breaker.state(100)).isEqualTo(CircuitBreaker.State.CLOSED);
        assertThat(breaker.timesOpened()).isEqualTo(1);
    }

    @Test
    void failedProbesDoubleThePauseUpToItsLimit() {
        fail(3, 0);
        List<Long> pauses = new ArrayList<>();
        for (long now = 1_000; now <= 3_000; now += 1_000) {
            breaker.tryCall(now);
            breaker.failed(now);
            pauses.add(breaker.waitNanos(now));
        }

        assertThat(pauses).containsExactly(200L, 300L, 300L);
    }

    @Test
    void aProbeThatNeverReportsIsReplaced() {
        fail(3, 0);
        breaker.tryCall(100);

        assertThat(List.of(breaker.tryCall(249), breaker.tryCall(250)))
                .containsExactly(false, true);
    }
}
