package io.capstan.node.router;

import io.capstan.core.id.NodeId;
import io.capstan.overload.CircuitBreaker;
import java.util.List;

/// The router's retry budget and circuit breakers.
///
/// - `retries`, `withheld`: how often the budget has allowed and denied a retry after a timeout.
/// - `breakers`: of the peers at which an attempt has ever timed out.
public record RetryStatus(long tokens, long retries, long withheld, List<Breaker> breakers) {

    public record Breaker(NodeId peer, CircuitBreaker.State state, long timesOpened) {}

    public RetryStatus {
        breakers = List.copyOf(breakers);
    }
}
