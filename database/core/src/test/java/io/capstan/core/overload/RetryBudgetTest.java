package io.capstan.core.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryBudgetTest {

    private static final long SECOND = 1_000_000_000L;

    private final RetryBudget budget = new RetryBudget(10, 6, 2);

    private long allowedOf(int retries, BooleanSupplier retry) {
        return IntStream.range(0, retries).filter(unused -> retry.getAsBoolean()).count();
    }

    @Test
    void refusalsLeaveTheReserveToTimeouts() {
        assertThat(allowedOf(100, () -> budget.allowsRetryAfterRefusal(0))).isEqualTo(4);
        assertThat(allowedOf(100, () -> budget.allowsRetryAfterSilence(0))).isEqualTo(6);
        assertThat(List.of(budget.granted(), budget.denied())).containsExactly(10L, 190L);
    }

    @Test
    void tenSuccessesPayForOneRetry() {
        allowedOf(10, () -> budget.allowsRetryAfterSilence(0));
        for (int i = 0; i < 39; i++) budget.succeeded();

        assertThat(allowedOf(100, () -> budget.allowsRetryAfterSilence(0))).isEqualTo(3);
    }

    @Test
    void noRefusalIsRetriedWhileMoreThanATenthAreRefused() {
        allowedOf(4, () -> budget.allowsRetryAfterRefusal(0));
        BooleanSupplier oneInSix =
                () -> {
                    for (int i = 0; i < 5; i++) budget.succeeded();
                    return budget.allowsRetryAfterRefusal(0);
                };

        assertThat(allowedOf(100, oneInSix)).isZero();
    }

    @Test
    void timeRefillsItUpToItsCapacity() {
        allowedOf(10, () -> budget.allowsRetryAfterSilence(-SECOND));

        assertThat(budget.tokens(SECOND)).isEqualTo(4);
        assertThat(budget.tokens(Long.MAX_VALUE / 2)).isEqualTo(10);
    }
}
