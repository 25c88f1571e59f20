package io.capstan.membership.liveness;

import io.capstan.core.Invariant;
import io.capstan.membership.phi.DetectionTimeouts;
import java.time.Duration;

/// The settings of the liveness layer.
///
/// - `interval`: the time between two heartbeats to one peer; a probe is sent every ten intervals.
///   Default 100 ms.
/// - `suspectAfter`: the shortest silence after which a peer is suspected. Default 600 ms, so that
///   a few lost heartbeats in a row have no effect.
/// - `deadAfter`: the shortest silence after which a peer is declared dead and groups react.
///   Default 2 s, longer than a usual pause of a process and about one election timeout.
///
/// On a link with many losses or delays, both are up to three times as long.
public record LivenessOptions(Duration interval, Duration suspectAfter, Duration deadAfter) {
    public static final LivenessOptions DEFAULT =
            new LivenessOptions(
                    Duration.ofMillis(100), Duration.ofMillis(600), Duration.ofSeconds(2));

    public LivenessOptions {
        Invariant.check(
                suspectAfter.compareTo(interval.multipliedBy(2)) >= 0,
                "suspected after %s, heartbeats every %s: one lost heartbeat would be enough",
                suspectAfter,
                interval);
        Invariant.check(
                deadAfter.compareTo(suspectAfter) > 0,
                "dead after %s, suspected after %s",
                deadAfter,
                suspectAfter);
    }

    DetectionTimeouts silence() {
        return new DetectionTimeouts(interval, suspectAfter, deadAfter);
    }
}
