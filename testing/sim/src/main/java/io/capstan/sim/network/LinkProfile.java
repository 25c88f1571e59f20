package io.capstan.sim.network;

import io.capstan.core.Invariant;

/// The latency and losses of the links of one run without faults.
///
/// Every link alternates between periods of normal latency and short bursts of high latency. This
/// finds more bugs than one smooth distribution, because rare orders of messages then happen
/// several times in a row.
///
/// - `normalLatencyMicros`, `burstLatencyMicros`: the mean latency in each kind of period.
/// - `normalPeriodMillis`, `burstPeriodMillis`: the mean length of each kind of period.
/// - `drop`, `duplicate`, `corrupt`: the chance that a frame is lost, arrives twice, or has a
///   flipped bit.
public record LinkProfile(
        long normalLatencyMicros,
        long burstLatencyMicros,
        long normalPeriodMillis,
        long burstPeriodMillis,
        double drop,
        double duplicate,
        double corrupt) {
    /// No frame is lost, and every frame takes about half a millisecond.
    public static final LinkProfile RELIABLE = new LinkProfile(500, 500, 10_000, 1, 0, 0, 0);

    public LinkProfile {
        Invariant.check(
                normalLatencyMicros > 0 && burstLatencyMicros > 0,
                "latency %s %s",
                normalLatencyMicros,
                burstLatencyMicros);
        Invariant.check(
                normalPeriodMillis > 0 && burstPeriodMillis > 0,
                "regime %s %s",
                normalPeriodMillis,
                burstPeriodMillis);
    }
}
