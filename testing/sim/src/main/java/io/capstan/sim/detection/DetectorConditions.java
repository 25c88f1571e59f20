package io.capstan.sim.detection;

import io.capstan.core.Invariant;
import java.time.Duration;

/// The conditions under which a failure detector is simulated.
///
/// - `loss`: the share of messages that are lost, each independently.
/// - A fifth of the nodes crashes once, at a random time, and restarts after [#DOWNTIME].
/// - Another tenth is unstable: such a node runs for 5 to 30 s, then pauses for 0.5 to 10 s, over
///   and over.
public record DetectorConditions(int nodes, Duration length, double loss, long seed) {
    static final Duration DOWNTIME = Duration.ofMinutes(3);
    static final int CRASH_ONE_IN = 5;
    static final int PAUSE_ONE_IN = 10;

    /// With fewer nodes, none would be left that neither crashes nor is unstable.
    public static final int MIN_NODES = 5;

    /// Long enough to observe the effects of every crash.
    public static final Duration MIN_LENGTH = DOWNTIME.multipliedBy(2);

    public DetectorConditions {
        Invariant.check(nodes >= MIN_NODES, "%s nodes", nodes);
        Invariant.check(length.compareTo(MIN_LENGTH) >= 0, "only %s", length);
        Invariant.check(loss >= 0 && loss < 1, "a loss of %s", loss);
    }
}
