package io.capstan.client.net;

import io.capstan.client.ClientRequest;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.TransactionQuery;
import java.time.Duration;

/// Says which plain writes of its client one transaction must not overtake, and how long it waits
/// for them. Used only on the loop.
///
/// They are those from before its first lock or commit; a later one may be waiting for that lock.
/// An earlier one can wait for it too, through other transactions, and no leader sees such a cycle.
/// So a transaction that may hold locks waits only briefly, and then gives up as in a deadlock.
final class PrecedingWrites {
    private static final Duration MAX_WAIT_WITH_LOCKS = Duration.ofSeconds(1);

    private long lastTicket = Long.MAX_VALUE;
    private boolean mayHoldLocks;

    /// Takes in the transaction's next step. Returns false if it never has to wait.
    boolean concern(ClientRequest step, long newestTicket) {
        if (!(step.ask() instanceof CommitRequest
                || (step.ask() instanceof TransactionQuery.Read read && read.lock().isPresent())))
            return false;
        mayHoldLocks = lastTicket != Long.MAX_VALUE;
        lastTicket = Math.min(lastTicket, newestTicket);
        return true;
    }

    long lastTicket() {
        return lastTicket;
    }

    Duration maxWait(ClientRequest step) {
        return mayHoldLocks ? step.within(MAX_WAIT_WITH_LOCKS).deadline() : step.deadline();
    }

    Refusal refusal() {
        return new Refusal(
                mayHoldLocks ? ErrorCode.DEADLOCK : ErrorCode.EXPIRED,
                "an earlier write of this client to the same row has not ended; run the transaction again");
    }
}
