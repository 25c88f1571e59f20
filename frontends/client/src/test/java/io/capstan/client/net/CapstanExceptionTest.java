package io.capstan.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.ErrorCode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CapstanExceptionTest {
    @Test
    void aProgramsOwnRefusalCanSayWhenToRetry() {
        assertThat(
                        CapstanException.refused(ErrorCode.OVERLOADED, "busy; retry_after=5ms")
                                .retryAfter())
                .contains(Duration.ofMillis(5));
    }
}
