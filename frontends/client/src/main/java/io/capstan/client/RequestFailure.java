package io.capstan.client;

import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;

/// Fails the [Promise] of a request that was refused, or whose outcome is unknown.
public class RequestFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Outcome outcome;

    public RequestFailure(Outcome outcome) {
        super(
                outcome instanceof Outcome.Refused refused ? refused.message() : outcome.toString(),
                null,
                false,
                false);
        this.outcome = outcome;
    }

    /// The request's outcome as a value, however it ends.
    public static Promise<Outcome> outcomeOf(Promise<Outcome.Done> request) {
        return request.<Outcome>map(done -> done)
                .recover(RequestFailure.class, failure -> Promise.of(failure.outcome));
    }

    public Outcome outcome() {
        return outcome;
    }

    public boolean is(ErrorCode code) {
        return outcome instanceof Outcome.Refused refused && refused.code() == code;
    }
}
