package io.capstan.client;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestLimits;
import java.time.Duration;
import java.util.Optional;

/// Checks a request before the session sends it, and refuses invalid ones.
final class SessionRequestCheck {
    private static final Duration MIN_DEADLINE = Duration.ofMillis(1);

    private SessionRequestCheck() {}

    /// Why the request is invalid; empty if it is valid.
    static Optional<Refusal> validate(ClientRequest request) {
        Optional<Refusal> late = validateDeadline(request.deadline());
        if (late.isPresent()) return late;
        long bytes = Requests.sizeBytes(request.ask());
        if (bytes > ClientCore.MAX_REQUEST_BYTES)
            return Refusal.refused(
                    ErrorCode.VALUE_TOO_LARGE,
                    "a request of "
                            + bytes
                            + " bytes exceeds the limit of "
                            + ClientCore.MAX_REQUEST_BYTES
                            + "; split it");
        return validateLevels(request);
    }

    private static Optional<Refusal> validateDeadline(Duration deadline) {
        if (deadline.compareTo(MIN_DEADLINE) >= 0
                && deadline.compareTo(RequestLimits.MAX_LIFE) <= 0) return Optional.empty();
        return Refusal.refused(
                ErrorCode.MALFORMED,
                "invalid deadline: "
                        + (deadline.isNegative() ? "negative" : Durations.format(deadline))
                        + "; use a deadline of "
                        + Durations.format(MIN_DEADLINE)
                        + " to "
                        + Durations.format(RequestLimits.MAX_LIFE));
    }

    private static Optional<Refusal> validateLevels(ClientRequest request) {
        if (request.levels().size() > 1 && !(request.ask() instanceof Query))
            return Refusal.refused(
                    ErrorCode.MALFORMED,
                    "a write has no consistency level and so no fallback; use one only for reads");
        return switch (LevelChoice.of(request.levels())) {
            case ParseResult.Value<LevelChoice> unused -> Optional.empty();
            case ParseResult.Invalid<LevelChoice>(String message) ->
                    Refusal.refused(ErrorCode.MALFORMED, message);
        };
    }
}
