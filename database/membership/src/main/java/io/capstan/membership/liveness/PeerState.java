package io.capstan.membership.liveness;

import io.capstan.core.Invariant;
import io.capstan.kernel.actor.Liveness;
import io.capstan.membership.phi.DetectionTimeouts;
import io.capstan.membership.phi.PhiAccrualDetector;

/// The state of one peer.
///
/// Invariant: (incarnation, sequence) of the newest heartbeat received only rises.
final class PeerState {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// Longer reported silences are cut to this value; it is far above every limit.
    private static final long HOUR_MILLIS = 3_600_000;

    private final DetectionTimeouts bounds;
    private PhiAccrualDetector detector;
    private boolean linked;
    private Liveness liveness = Liveness.ALIVE;
    private long sinceNanos;
    private long notDeadSinceNanos;
    private long incarnation;
    private long sequence;
    private long catalogVersion;
    private long reportedSilenceMillis;
    private long sendingSinceNanos;
    private boolean linkedAtPeer;

    /// A new peer is alive; its silence is counted from the moment it became known.
    PeerState(DetectionTimeouts bounds, long nowNanos) {
        this.bounds = bounds;
        detector = new PhiAccrualDetector(bounds, nowNanos);
        sinceNanos = nowNanos;
        notDeadSinceNanos = nowNanos;
        sendingSinceNanos = nowNanos;
    }

    /// Sets whether the peer's own heartbeats determine its state. A new link starts with no
    /// silence, so that heartbeats have time to arrive.
    void setLinked(boolean wanted, long nowNanos) {
        if (wanted && !linked) {
            detector = new PhiAccrualDetector(bounds, nowNanos);
            sendingSinceNanos = nowNanos;
        }
        linked = wanted;
    }

    boolean isLinked() {
        return linked;
    }

    /// Whether to send heartbeats to the peer: at least one of the two nodes considers them linked.
    /// Their catalogs may differ.
    boolean wantsHeartbeats(long nowNanos) {
        return linked || (linkedAtPeer && silenceNanos(nowNanos) < bounds.deadAfter().toNanos());
    }

    /// Whether the heartbeat is newer than all received before.
    boolean isNewer(LivenessMessage.Heartbeat heartbeat) {
        return heartbeat.incarnation() > incarnation
                || (heartbeat.incarnation() == incarnation && heartbeat.sequence() > sequence);
    }

    void heartbeatReceived(LivenessMessage.Heartbeat heartbeat, long nowNanos) {
        Invariant.check(
                isNewer(heartbeat), "%s is older than a heartbeat already received", heartbeat);
        incarnation = heartbeat.incarnation();
        sequence = heartbeat.sequence();
        reportedSilenceMillis = Math.min(heartbeat.silenceMillis(), HOUR_MILLIS);
        linkedAtPeer = heartbeat.linked();
        detector.heartbeatReceived(nowNanos);
    }

    void catalogVersionReceived(long version) {
        catalogVersion = Math.max(catalogVersion, version);
    }

    /// Excludes a pause of this node, both from the peer's silence and from this node's own.
    void excludePause(long nanos, long nowNanos) {
        detector.excludePause(nanos, nowNanos);
        sendingSinceNanos = nowNanos;
    }

    /// The state that follows from the silence on the link.
    Liveness livenessBySilence(long nowNanos) {
        return detector.liveness(nowNanos);
    }

    double phi(long nowNanos) {
        return detector.phi(nowNanos);
    }

    long silenceNanos(long nowNanos) {
        return detector.silenceNanos(nowNanos);
    }

    /// How long the peer had received nothing from this node when it last sent a heartbeat: the
    /// time it reported, but at most the time for which this node has been sending without a pause.
    long unheardNanos(long nowNanos) {
        return Math.min(reportedSilenceMillis * NANOS_PER_MILLI, nowNanos - sendingSinceNanos);
    }

    long incarnation() {
        return incarnation;
    }

    long catalogVersion() {
        return catalogVersion;
    }

    Liveness liveness() {
        return liveness;
    }

    /// The time of the last change of state.
    long sinceNanos() {
        return sinceNanos;
    }

    /// For how long the peer has been known and not dead; a suspicion does not count against it.
    long aliveForNanos(long nowNanos) {
        return liveness == Liveness.DEAD ? 0 : nowNanos - notDeadSinceNanos;
    }

    void setLiveness(Liveness next, long nowNanos) {
        if (liveness == Liveness.DEAD) notDeadSinceNanos = nowNanos;
        liveness = next;
        sinceNanos = nowNanos;
    }

    void checkInvariants(long nowNanos) {
        detector.checkInvariants(nowNanos);
        Invariant.check(
                sendingSinceNanos <= nowNanos,
                "sending since %s, now is %s",
                sendingSinceNanos,
                nowNanos);
    }
}
