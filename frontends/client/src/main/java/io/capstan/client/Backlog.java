package io.capstan.client;

import io.capstan.core.overload.QueueDelay;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Refusal;
import java.util.Optional;

/// Sheds from the requests that wait for room in the [InFlightWindow], by the rule of a node's
/// queues. A program that submits more than the cluster serves fills this queue first. If all its
/// requests waited, each would be sent just before its deadline, and none would succeed.
final class Backlog {
    static final Refusal REFUSAL =
            Refusal.withRetryAfter(
                    new Refusal(
                            ErrorCode.OVERLOADED,
                            "this session gets more requests than the cluster answers; submit fewer"),
                    QueueDelay.RETRY_AFTER_NANOS / 1_000_000);

    private final QueueDelay delay = new QueueDelay();

    /// Why a new request is refused, if `waiting` others are ahead of it.
    Optional<Refusal> refusal(ClientRequest request, Requester requester, int waiting, long now) {
        return mayShed(request.ask(), requester)
                        && delay.refuses(waiting, request.deadline().toNanos() / 2, now)
                ? Optional.of(REFUSAL)
                : Optional.empty();
    }

    /// Whether the request is sent, now that it is its turn. One that was sent before always is.
    boolean sends(PendingRequest pending, int waiting, long now) {
        if (pending.attempts > 0 || !mayShed(pending.operation(), pending.requester)) return true;
        long waited = waiting == 0 ? 0 : now - pending.submittedNanos;
        long patience = (pending.deadlineNanos - pending.submittedNanos) / 2;
        return delay.serves(waited, patience, waiting, now);
    }

    void expired(long now) {
        delay.expired(now);
    }

    private static boolean mayShed(Operation operation, Requester requester) {
        return !requester.isBackground() && !operation.isTransactional() && !operation.isLongPoll();
    }
}
