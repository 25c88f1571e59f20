package io.capstan.core.request;

/// Decides between "refused" and "unknown", for the router and the client alike.
///
/// A refusal answers one attempt. It may be reported for the whole request only if no other attempt
/// can have taken effect.
public final class RefusalCertainty {
    private RefusalCertainty() {}

    public static boolean holdsForAllAttempts(ErrorCode code, boolean anotherAttemptIsUncertain) {
        return !anotherAttemptIsUncertain || followsFromRequest(code);
    }

    /// The refusal if it holds for every attempt, else an unknown outcome.
    public static NodeOutcome outcome(Refusal refusal, boolean anotherAttemptIsUncertain) {
        if (holdsForAllAttempts(refusal.code(), anotherAttemptIsUncertain)) return refusal;
        return new Outcome.Unknown(
                "an attempt was refused ("
                        + refusal.message()
                        + "), but another one may have taken effect");
    }

    /// Whether every attempt of the request is refused, whenever and wherever it arrives.
    private static boolean followsFromRequest(ErrorCode code) {
        return code == ErrorCode.KEY_TOO_LARGE
                || code == ErrorCode.VALUE_TOO_LARGE
                || code == ErrorCode.TOO_MANY_PARTS
                || code == ErrorCode.CONTEXT_REFUSED
                || code == ErrorCode.MALFORMED
                || code == ErrorCode.NOT_TRANSACTIONAL;
    }
}
