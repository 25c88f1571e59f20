package io.capstan.sim.network;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.FrameCodec;
import io.capstan.sim.fault.FaultKind;
import java.util.EnumMap;
import java.util.Map;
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
    long maxFrameBytes = Long.MAX_VALUE;

    /// The connections that lose every frame, each with the fault that has caused it.
    final Map<Priority, FaultKind> silentConnections = new EnumMap<>(Priority.class);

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

    /// The fault by which this frame's connection loses it; null if there is none.
    @Nullable FaultKind silences(NodeId from, NodeId to, Bytes frame) {
        boolean isTooLarge = frame.length() > maxFrameBytes;
        if (!isTooLarge && silentConnections.isEmpty()) return null;
        // A handshake has a connection of its own.
        if (from.isClient() || to.isClient()) return isTooLarge ? FaultKind.LARGE_PACKETS : null;
        Priority priority = FrameCodec.priority(frame);
        if (isTooLarge) silentConnections.putIfAbsent(priority, FaultKind.LARGE_PACKETS);
        return silentConnections.get(priority);
    }

    void passLargeFrames() {
        maxFrameBytes = Long.MAX_VALUE;
        silentConnections.values().removeIf(FaultKind.LARGE_PACKETS::equals);
    }

    void clearFaults() {
        passLargeFrames();
        silentConnections.clear();
        activeCuts = 0;
        extraDrop = 0;
        extraDuplicate = 0;
        extraDelayNanos = 0;
        jitterNanos = 0;
        repeatNanos = 0;
        clogUntil = 0;
    }
}
