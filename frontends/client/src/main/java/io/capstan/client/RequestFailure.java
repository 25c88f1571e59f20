package io.capstan.client;

import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;

/// Fails the [Promise] of a request that was refused, or whose outcome is unknown.
public class RequestFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient NodeOutcome outcome;

    public RequestFailure(NodeOutcome outcome) {
        super(
                outcome instanceof Refusal refused ? refused.message() : outcome.toString(),
                null,
                false,
                false);
        this.outcome = outcome;
    }

    /// The request's outcome as a value, however it ends.
    public static Promise<NodeOutcome> outcomeOf(Promise<Outcome.Done> request) {
        return request.<NodeOutcome>map(done -> done)
                .recover(RequestFailure.class, failure -> Promise.of(failure.outcome));
    }

    public NodeOutcome outcome() {
        return outcome;
    }

    public boolean is(ErrorCode code) {
        return outcome instanceof Refusal refused && refused.code() == code;
    }
}
