package io.capstan.client;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.NodeOutcome;

/// A [RequestResult] inside Capstan, where a refusal has its fields.
public record FinishedRequest(
        long ticket,
        NodeOutcome outcome,
        int attempts,
        Consistency level,
        NodeId contact,
        long elapsedNanos) {
    public FinishedRequest withOutcome(NodeOutcome other) {
        return new FinishedRequest(ticket, other, attempts, level, contact, elapsedNanos);
    }

    /// What an application gets.
    public RequestResult toPublic() {
        return new RequestResult(
                ticket, NodeOutcome.toPublic(outcome), attempts, level, contact, elapsedNanos);
    }
}
