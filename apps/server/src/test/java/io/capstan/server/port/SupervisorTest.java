package io.capstan.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SupervisorTest {
    private final AtomicInteger starts = new AtomicInteger();

    private void failTwice() {
        if (starts.incrementAndGet() <= 2) throw new IllegalStateException("a defect for a test");
    }

    @Test
    void aServiceStartsAgainAfterADefect() {
        Supervisor.run(this::failTwice, () -> false, Duration.ZERO);

        assertThat(starts).hasValue(3);
    }

    @Test
    void aStoppedServiceDoesNotStartAgain() {
        Supervisor.run(this::failTwice, () -> true, Duration.ZERO);

        assertThat(starts).hasValue(1);
    }
}
