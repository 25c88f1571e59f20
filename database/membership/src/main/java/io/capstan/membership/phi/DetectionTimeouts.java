package io.capstan.membership.phi;

import io.capstan.core.Invariant;
import java.time.Duration;

/// The limits within which phi decides. A peer is suspected after a silence of at least
/// `suspectAfter` and at most [#MAX_FACTOR] times that, and declared dead after at least
/// `deadAfter` and at most [#MAX_FACTOR] times that. So a link that has been bad for long cannot
/// hide a failure.
///
/// - `interval`: the interval at which the peer sends heartbeats.
public record DetectionTimeouts(Duration interval, Duration suspectAfter, Duration deadAfter) {
    /// How many times longer the timeouts are on the most irregular link than on a regular one.
    public static final int MAX_FACTOR = 3;

    public DetectionTimeouts {
        Invariant.check(
                suspectAfter.compareTo(interval) > 0 && deadAfter.compareTo(suspectAfter) > 0,
                "heartbeats every %s, suspected after %s, dead after %s",
                interval,
                suspectAfter,
                deadAfter);
    }
}
