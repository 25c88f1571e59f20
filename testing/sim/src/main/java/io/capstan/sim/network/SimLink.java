package io.capstan.sim.network;

import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.FaultKind;
import org.jspecify.annotations.Nullable;

/// One direction between two places: its current latency and faults.
///
/// Several faults may affect a link at the same time; each one removes exactly what it added.
final class SimLink {
    /// The most frames in flight on one link; further ones are lost.
    static final int MAX_IN_FLIGHT = 2_048;

    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000_000;
    private static final int MAX_LATENCY_FACTOR = 64;

    final Randomness random;
    private boolean inBurst;
    private long periodEndNanos;
    private int activeCuts;
    private @Nullable FaultKind latestCutKind;
    double extraDrop;
    double extraDuplicate;
    long baseDelayNanos;
    long extraDelayNanos;
    long jitterNanos;
    long repeatNanos;
    long clogUntil;
    long lastArrival;
    int inFlight;

    SimLink(Randomness random) {
        this.random = random;
    }

    /// The latency of the next frame in nanoseconds: the current mean times an exponential random
    /// number with a limit.
    long latency(LinkProfile linkProfile, long now) {
        if (now >= periodEndNanos) startNextPeriod(linkProfile, now);
        long mean =
                (inBurst ? linkProfile.burstLatencyMicros() : linkProfile.normalLatencyMicros())
                        * MICRO;
        double draw = Math.min(MAX_LATENCY_FACTOR, -StrictMath.log(1 - random.nextDouble()));
        return mean / 4 + (long) (mean * 0.75 * draw);
    }

    private void startNextPeriod(LinkProfile linkProfile, long now) {
        inBurst = periodEndNanos != 0 && !inBurst;
        long mean =
                (inBurst ? linkProfile.burstPeriodMillis() : linkProfile.normalPeriodMillis())
                        * MILLI;
        periodEndNanos = now + mean / 2 + random.below(mean);
    }

    boolean isCut() {
        return activeCuts > 0;
    }

    /// The kind of the latest partition that cut this link.
    @Nullable FaultKind latestCutKind() {
        return latestCutKind;
    }

    void cut(FaultKind by) {
        activeCuts++;
        latestCutKind = by;
    }

    void removeCut() {
        if (activeCuts > 0) activeCuts--;
    }

    void clearFaults() {
        activeCuts = 0;
        extraDrop = 0;
        extraDuplicate = 0;
        extraDelayNanos = 0;
        jitterNanos = 0;
        repeatNanos = 0;
        clogUntil = 0;
    }
}
