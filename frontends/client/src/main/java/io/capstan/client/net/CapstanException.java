package io.capstan.client.net;

import io.capstan.core.Internal;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import java.time.Duration;
import java.util.Optional;

/// A request that did not succeed. `isUnknown`: it may or may not have taken effect; else it
/// certainly had no effect. The message is for people.
public final class CapstanException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Optional<ErrorCode> code;

    private CapstanException(String message, Optional<ErrorCode> code) {
        super(message, null, true, false);
        this.code = code;
    }

    static CapstanException of(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Refused refused ->
                    new CapstanException(
                            refused.code() + ": " + refused.message(), Optional.of(refused.code()));
            case Outcome.Unknown unknown ->
                    new CapstanException("outcome unknown: " + unknown.reason(), Optional.empty());
            case Outcome.Redirected redirected ->
                    new CapstanException("redirected without end: " + redirected, Optional.empty());
            case Outcome.Done done ->
                    new CapstanException("unexpected answer: " + done, Optional.empty());
        };
    }

    /// A refusal that needs no answer of a node.
    public static CapstanException refused(ErrorCode code, String message) {
        return of(new Outcome.Refused(code, message));
    }

    /// The error code; empty if the outcome is unknown.
    public Optional<ErrorCode> code() {
        return code;
    }

    /// How long to wait before sending the request again, if a node has refused it for overload.
    public Optional<Duration> retryAfter() {
        return refusal().flatMap(Refusal::retryAfter);
    }

    @Internal
    public boolean is(ErrorCode wanted) {
        return code.equals(Optional.of(wanted));
    }

    public boolean isUnknown() {
        return code.isEmpty();
    }

    /// Empty if the outcome is unknown.
    @Internal
    public Optional<Refusal> refusal() {
        return code.map(
                known -> Refusal.of(new Outcome.Refused(known, String.valueOf(getMessage()))));
    }
}
