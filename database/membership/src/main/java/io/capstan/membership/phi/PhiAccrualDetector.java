package io.capstan.membership.phi;

import io.capstan.core.Invariant;
import io.capstan.kernel.actor.Liveness;

/// A phi accrual failure detector for the link from one peer. It records when the peer was last
/// heard and judges its silence since then. Pure arithmetic on the given times.
///
/// Invariants
/// 1. The result only worsens while nothing arrives, and is ALIVE whenever a heartbeat arrives.
/// 2. The peer is suspected and declared dead within the [DetectionTimeouts], whatever the link was
///    like before.
public final class PhiAccrualDetector {
    /// One silence in a hundred million is this long although the peer is alive.
    public static final double SUSPECTED_PHI = 8;

    public static final double DEAD_PHI = 16;

    private final DetectionTimeouts bounds;
    private final HeartbeatIntervals intervals;
    private long lastHeardNanos;
    private boolean hasHeard;
    private long suspectNanos;
    private long deadNanos;

    /// A new peer is alive; its silence is counted from now on.
    public PhiAccrualDetector(DetectionTimeouts bounds, long nowNanos) {
        this.bounds = bounds;
        intervals = new HeartbeatIntervals(bounds.interval().toNanos());
        lastHeardNanos = nowNanos;
        updateTimeouts();
    }

    /// A heartbeat has arrived. Intervals are remembered up to the shortest silence that makes a
    /// peer suspected: anything longer was an outage and says little about the link.
    public void heartbeatReceived(long nowNanos) {
        long silence = silenceNanos(nowNanos);
        if (hasHeard) intervals.add(Math.min(silence, bounds.suspectAfter().toNanos()));
        hasHeard = true;
        lastHeardNanos = nowNanos;
        updateTimeouts();
    }

    /// Excludes a pause of this node from the peer's silence.
    public void excludePause(long nanos, long nowNanos) {
        lastHeardNanos = Math.min(nowNanos, lastHeardNanos + nanos);
    }

    private void updateTimeouts() {
        suspectNanos = timeout(bounds.suspectAfter().toNanos(), SUSPECTED_PHI);
        deadNanos = timeout(bounds.deadAfter().toNanos(), DEAD_PHI);
    }

    private long timeout(long leastNanos, double phi) {
        return Math.clamp(
                intervals.silenceNanos(phi), leastNanos, DetectionTimeouts.MAX_FACTOR * leastNanos);
    }

    public Liveness liveness(long nowNanos) {
        long silence = silenceNanos(nowNanos);
        if (silence >= deadNanos) return Liveness.DEAD;
        return silence >= suspectNanos ? Liveness.SUSPECTED : Liveness.ALIVE;
    }

    public double phi(long nowNanos) {
        return intervals.phi(silenceNanos(nowNanos));
    }

    public long silenceNanos(long nowNanos) {
        return nowNanos - lastHeardNanos;
    }

    public void checkInvariants(long nowNanos) {
        Invariant.check(
                lastHeardNanos <= nowNanos, "heard at %s, now is %s", lastHeardNanos, nowNanos);
    }
}
