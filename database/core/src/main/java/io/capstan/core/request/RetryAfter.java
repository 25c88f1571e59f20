package io.capstan.core.request;

import java.time.Duration;
import java.util.Optional;

/// How long the sender of a refused request should wait before it sends it again.
///
/// It is a field in the text of the refusal: `; retry_after=120ms`. So it passes unchanged through
/// routers, coordinators and programs of any version, and whoever prints the message prints it too.
public final class RetryAfter {

    private static final String FIELD = "; retry_after=";
    private static final String UNIT = "ms";
    private static final long MAX_MILLIS = RequestLimits.MAX_LIFE.toMillis();
    private static final int MAX_DIGITS = Long.toString(MAX_MILLIS).length();

    private RetryAfter() {}

    /// The time is rounded into 1 ms to a day.
    public static Outcome.Refused addTo(Outcome.Refused refusal, long millis) {
        return new Outcome.Refused(
                refusal.code(),
                refusal.message() + FIELD + Math.clamp(millis, 1, MAX_MILLIS) + UNIT);
    }

    /// Empty if the refusal names no time. Only one for overload can: others quote keys, which may
    /// look like anything.
    public static Optional<Duration> of(Outcome.Refused refusal) {
        return isForOverload(refusal.code()) ? in(refusal.message()) : Optional.empty();
    }

    /// The time in a message that quotes a refusal for overload.
    public static Optional<Duration> in(String message) {
        int field = message.lastIndexOf(FIELD);
        if (field < 0) return Optional.empty();
        int start = field + FIELD.length();
        int end = start;
        while (end < message.length() && isDigit(message.charAt(end))) end++;
        if (end == start || end - start > MAX_DIGITS || !message.startsWith(UNIT, end))
            return Optional.empty();
        return Optional.of(Duration.ofMillis(Long.parseLong(message, start, end, 10)));
    }

    private static boolean isForOverload(ErrorCode code) {
        return code == ErrorCode.OVERLOADED || code == ErrorCode.RATE_LIMITED;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
