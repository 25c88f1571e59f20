package io.capstan.client;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Outcome;

/// The result of a request.
///
/// - `ticket`: the number that `submit` returned.
/// - `attempts`: how often it was sent, at all levels together; 0: never.
/// - `level`: the level of the request that was answered, or was tried last; it tells what the
///   answer guarantees.
/// - `contact`: the node that sent the answer; [NodeId#NONE]: the session itself ended the request.
/// - `elapsedNanos`: the time from submission to the result.
@SuppressWarnings("deprecation") // its first name is an interface of it
public record RequestResult(
        long ticket,
        Outcome outcome,
        int attempts,
        Consistency level,
        NodeId contact,
        long elapsedNanos)
        implements Finished {
    /// @deprecated use [#elapsedNanos]
    @Deprecated
    @Override
    public long tookNanos() {
        return elapsedNanos;
    }

    /// @deprecated use [#withOutcome]
    @Deprecated
    @Override
    public RequestResult with(Outcome words) {
        return withOutcome(words);
    }

    /// The same result with another outcome text.
    public RequestResult withOutcome(Outcome words) {
        return new RequestResult(ticket, words, attempts, level, contact, elapsedNanos);
    }
}
