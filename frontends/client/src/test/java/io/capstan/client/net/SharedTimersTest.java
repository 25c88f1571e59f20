package io.capstan.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SharedTimersTest {
    @Test
    void everyTaskRunsAfterItsDelayAlthoughOthersFail() {
        var timers = new SharedTimers();
        List<CompletableFuture<Long>> lateness = new ArrayList<>();
        for (int millis = 190; millis < 230; millis++) {
            Duration delay = Duration.ofMillis(millis);
            long dueNanos = System.nanoTime() + delay.toNanos();
            var late = new CompletableFuture<Long>();
            timers.schedule(
                    delay,
                    () -> {
                        late.complete(System.nanoTime() - dueNanos);
                        throw new IllegalStateException("a defect");
                    });
            lateness.add(late.orTimeout(1, TimeUnit.MINUTES));
        }

        assertThat(lateness).allMatch(late -> late.join() >= 0);
    }
}
