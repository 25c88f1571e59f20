package io.capstan.client.saga;

import java.time.Duration;

/// How often a step is tried. The pause doubles from `firstPause` to `longestPause`, and is
/// shortened at random by up to a half.
///
/// After `attempts` the saga is compensated. What cannot be given up, such as a compensation, is
/// tried for ever; after `attempts` the saga then says that it needs a decision.
public record RetryPolicy(int attempts, Duration firstPause, Duration longestPause) {
    public static final RetryPolicy DEFAULT =
            new RetryPolicy(10, Duration.ofMillis(200), Duration.ofSeconds(30));

    public RetryPolicy {
        InvalidSagaException.unless(attempts >= 1, "a step needs at least one attempt");
        firstPause = InvalidSagaException.requireTime("a pause", firstPause);
        longestPause = InvalidSagaException.requireTime("a pause", longestPause);
        InvalidSagaException.unless(
                firstPause.compareTo(longestPause) <= 0,
                "the first pause is longer than the longest one");
    }

    public RetryPolicy withAttempts(int count) {
        return new RetryPolicy(count, firstPause, longestPause);
    }
}
