package io.capstan.server.telemetry;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Clock;
import io.capstan.core.time.HybridClock;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.TimeInterval;
import io.capstan.node.host.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Stamps a node's log lines so that a cause has a smaller stamp than its effect on another node.
///
/// The host does not show its hybrid clock, so this one follows it from outside. It sees the frames
/// that the host receives, and is the host's clock port, which the host reads once in each turn
/// before it processes them. It observes the same times by the same rules, but never ticks.
///
/// Invariants
/// 1. A stamp is at least the hybrid time of every frame that the host has accepted.
/// 2. A stamp is below the hybrid time of every frame that the host sends later, because the host
///    ticks past the same times.
///
/// For example, n1 logs at 1500 by its wall clock and stamps the line 1499.65535. Its next frame
/// carries 1500.0. The wall clock of n2 shows only 1200 when the frame arrives, but n2 stamps its
/// next line 1500.0, and its answer carries 1500.1.
public final class LogClock implements Clock {
    /// Where a frame's header has these fields; see `FrameCodec`.
    private static final int CLUSTER_AT = 10;

    private static final int HYBRID_TIME_AT = 34;

    /// The host refuses times that are further ahead than this many clock errors.
    private static final int MAX_LEAD_ERRORS = 3;

    /// More than the host keeps for one turn. Frames beyond it are ignored, as the host drops them.
    private static final int MAX_WAITING_TIMES = 2 * Host.MAX_FRAMES;

    private final Clock machine;
    private final AtomicLong sequence = new AtomicLong();
    private volatile long hybridTime;

    // Used only by the host's thread:
    private final HybridClock hybrid;
    private final List<HybridTime> waiting = new ArrayList<>();
    private ClusterId cluster = ClusterId.UNKNOWN;

    public LogClock(Clock machine, long maxErrorMillis) {
        this.machine = machine;
        hybrid = new HybridClock(MAX_LEAD_ERRORS * maxErrorMillis);
        advance(machine.wall().millis());
    }

    /// Names the host's cluster, before its first frame.
    public void setCluster(ClusterId own) {
        cluster = own;
    }

    /// The host gets this frame for its next turn.
    public void received(NodeId from, Bytes frame) {
        if (frame.length() < HYBRID_TIME_AT + Long.BYTES || waiting.size() >= MAX_WAITING_TIMES)
            return;
        long named = frame.longAt(CLUSTER_AT);
        boolean isNewClient = from.isClient() && named == ClusterId.UNKNOWN.value();
        long time = frame.longAt(HYBRID_TIME_AT);
        if ((isNewClient || named == cluster.value()) && time > hybridTime)
            waiting.add(new HybridTime(time));
    }

    @Override
    public TimeInterval wall() {
        TimeInterval wall = machine.wall();
        advance(wall.millis());
        return wall;
    }

    private void advance(long wallMillis) {
        for (HybridTime time : waiting) hybrid.observe(time, wallMillis);
        waiting.clear();
        hybrid.observe(HybridTime.ofMillis(wallMillis).previous(), wallMillis);
        hybridTime = hybrid.last().value();
    }

    @Override
    public long monotonicNanos() {
        return machine.monotonicNanos();
    }

    /// The stamp of a line that is logged now; from any thread.
    LogStamp stamp() {
        return new LogStamp(hybridTime, sequence.incrementAndGet());
    }
}
