package io.capstan.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.compat.RefusalWords;
import io.capstan.core.request.Refusal.Reason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Earlier releases write and read the sentences in this test.
class RefusalTest {
    private static final Refusal BUSY = new Refusal(ErrorCode.OVERLOADED, "n1 is busy");

    private static Refusal read(ErrorCode code, String message) {
        return RefusalWords.withFields(new Refusal(code, message));
    }

    @Test
    void theRetryTimeHasAFixedForm() {
        assertThat(Refusal.withRetryAfter(BUSY, 120).message())
                .isEqualTo("n1 is busy; retry_after=120ms");
    }

    @Test
    void theRetryTimeIsFoundInAMessageThatQuotesTheRefusal() {
        String quoted =
                "last refusal: "
                        + Refusal.withRetryAfter(BUSY, 0).message()
                        + " (asked at eventual)";
        assertThat(read(ErrorCode.RATE_LIMITED, quoted).retryAfter())
                .contains(Duration.ofMillis(1));
    }

    @Test
    void textThatOnlyLooksLikeAFieldIsIgnored() {
        for (String rest : List.of("", "ms", "12", "-1ms", "99999999999999999999ms"))
            assertThat(read(ErrorCode.OVERLOADED, "x; retry_after=" + rest).retryAfter()).isEmpty();
        Refusal moved =
                read(ErrorCode.SHARD_MOVED, "key a no longer has the versions; retry_after=5ms");
        assertThat(moved.retryAfter()).isEmpty();
        assertThat(moved.reason()).isEqualTo(Reason.NONE);
    }

    @Test
    void aReplacedTableIsToldFromADroppedOne() {
        assertThat(
                        read(
                                ErrorCode.UNKNOWN_TABLE,
                                "table 'carts' was replaced by a copy with another policy; open it again by its name"))
                .extracting(Refusal::reason, Refusal::subject)
                .containsExactly(Reason.TABLE_REPLACED, "carts");
        assertThat(read(ErrorCode.UNKNOWN_TABLE, "table 'carts' was dropped").reason())
                .isEqualTo(Reason.NONE);
    }

    @Test
    void lostVersionsAreToldFromAnUnsupportedLevel() {
        assertThat(
                        read(
                                ErrorCode.LEVEL_UNAVAILABLE,
                                "CAP-1202: s7 no longer has the versions of 12.0"))
                .extracting(Refusal::reason, Refusal::subject)
                .containsExactly(Reason.VERSIONS_GONE, "s7");
    }
}
