package io.capstan.client;

import io.capstan.core.consistency.SessionToken;
import io.capstan.core.time.HybridTime;

/// Assigns start times to a session's writes: each later than the one before, and later than
/// everything that the session has seen. So on tables where the last writer wins, a session never
/// loses to a value that it has already read.
final class TimestampSource {
    private HybridTime last = HybridTime.ZERO;

    /// Forgets a time that came from a clock which has been corrected since. No node has accepted
    /// it.
    void forgetFuture(HybridTime ofNode) {
        if (last.millis() - ofNode.millis() > Session.MAX_AHEAD.toMillis()) last = ofNode;
    }

    /// The start time of a request that began at about `begun`.
    HybridTime next(HybridTime begun, SessionToken token) {
        last = HybridTime.max(begun, HybridTime.max(last.next(), token.seen().next()));
        return last;
    }
}
