package io.capstan.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryAfterTest {

    private static final Outcome.Refused BUSY =
            new Outcome.Refused(ErrorCode.OVERLOADED, "n1 is busy");

    /// Clients of other versions read this text.
    @Test
    void theFieldHasAFixedForm() {
        assertThat(RetryAfter.addTo(BUSY, 120).message())
                .isEqualTo("n1 is busy; retry_after=120ms");
    }

    @Test
    void itIsFoundInAMessageThatQuotesTheRefusal() {
        String quoted =
                "last refusal: " + RetryAfter.addTo(BUSY, 0).message() + " (asked at eventual)";

        assertThat(RetryAfter.in(quoted)).contains(Duration.ofMillis(1));
    }

    @Test
    void textThatOnlyLooksLikeItIsIgnored() {
        for (String rest : List.of("", "ms", "12", "-1ms", "99999999999999999999ms"))
            assertThat(RetryAfter.in("x; retry_after=" + rest)).isEmpty();
        assertThat(
                        RetryAfter.of(
                                new Outcome.Refused(
                                        ErrorCode.SHARD_MOVED, "key a; retry_after=5ms")))
                .isEmpty();
    }
}
