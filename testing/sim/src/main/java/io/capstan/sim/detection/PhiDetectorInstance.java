package io.capstan.sim.detection;

import io.capstan.kernel.actor.Liveness;
import io.capstan.membership.phi.DetectionTimeouts;
import io.capstan.membership.phi.PhiAccrualDetector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Phi accrual alone: every node sends a heartbeat per second to every other and keeps a
/// [PhiAccrualDetector] for each. As in a real node, a node that was paused does not count that
/// time against the others.
final class PhiDetectorInstance implements DetectorInstance<Boolean> {
    /// Wide enough that phi decides and not these bounds, even if a fifth of all heartbeats is
    /// lost.
    private static final DetectionTimeouts BOUNDS =
            new DetectionTimeouts(
                    Duration.ofSeconds(1), Duration.ofSeconds(6), Duration.ofSeconds(11));

    private static final int TICKS_PER_HEARTBEAT = 10;

    private final int self;
    private final DetectorOutput<Boolean> output;
    private final List<PhiAccrualDetector> links = new ArrayList<>();
    private final Liveness[] liveness;
    private long lastTickNanos;
    private int ticks;

    PhiDetectorInstance(int self, int nodes, long nowNanos, DetectorOutput<Boolean> output) {
        this.self = self;
        this.output = output;
        ticks = self;
        lastTickNanos = nowNanos;
        liveness = new Liveness[nodes];
        for (int i = 0; i < nodes; i++) {
            links.add(new PhiAccrualDetector(BOUNDS, nowNanos));
            liveness[i] = Liveness.ALIVE;
        }
    }

    @Override
    public void tick(long nowNanos) {
        long late = nowNanos - lastTickNanos - DetectorSimulation.TICK_NANOS;
        lastTickNanos = nowNanos;
        boolean beats = ++ticks % TICKS_PER_HEARTBEAT == 0;
        for (int other = 1; other <= liveness.length; other++) {
            if (other == self) continue;
            PhiAccrualDetector link = links.get(other - 1);
            if (late > 0) link.excludePause(late, nowNanos);
            setLiveness(other, link.liveness(nowNanos));
            if (beats) output.send(other, true);
        }
    }

    @Override
    public void received(int from, Boolean heartbeat, long nowNanos) {
        links.get(from - 1).heartbeatReceived(nowNanos);
        setLiveness(from, Liveness.ALIVE);
    }

    private void setLiveness(int other, Liveness now) {
        if (liveness[other - 1] == now) return;
        liveness[other - 1] = now;
        output.livenessChanged(other, now);
    }
}
