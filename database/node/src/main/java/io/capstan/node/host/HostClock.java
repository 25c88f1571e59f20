package io.capstan.node.host;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.Clock;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.HybridClock;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.node.handshake.ClockCheck;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The node's clocks: the two clocks of the machine, and the hybrid clock.
///
/// The time of a cluster's only node does not follow a clock that is set back, because its data
/// would then lie in the future. It runs at half speed until the clock has caught up.
final class HostClock {
    /// Feeds and slots may have been told a time so far beyond the last one on disk.
    private static final long UNSAVED_MILLIS = 5_000;

    private final Clock clock;
    private final HybridClock hybrid;
    private final ClockCheck check;
    private final long maxLeadMillis;
    private final BooleanSupplier isOnlyNode;
    private long monotonicNanos;
    private TimeInterval wall;
    private long behindMillis;

    /// How far `wall` is ahead of the machine's clock.
    private long leadMillis;

    /// Where the time began to run at half speed.
    private long slowSinceMillis;

    private long slowSinceNanos;

    /// `maxErrorMillis`: how far a wall clock may be off. Two clocks can then differ by twice that,
    /// and new leaders and commit wait add it once more. A time further ahead is refused.
    HostClock(Clock clock, long maxErrorMillis, BooleanSupplier isOnlyNode) {
        this.isOnlyNode = isOnlyNode;
        this.clock = clock;
        maxLeadMillis = 3 * maxErrorMillis;
        hybrid = new HybridClock(maxLeadMillis);
        check = new ClockCheck(hybrid);
        monotonicNanos = clock.monotonicNanos();
        wall = clock.wall();
    }

    ClockCheck check() {
        return check;
    }

    HybridClock hybrid() {
        return hybrid;
    }

    /// Reads the machine's clocks. Call it after the inputs of a turn are taken, and before any of
    /// them is processed.
    void read() {
        long before = wall.millis();
        monotonicNanos = clock.monotonicNanos();
        wall = clock.wall();
        if (leadMillis > 0) addLead();
        else continueAfter(before);
        check.clocksRead(monotonicNanos, wall.millis());
    }

    /// `millis`: the last time that an only node has on disk.
    void restartAfter(long millis) {
        if (millis - wall.millis() > maxLeadMillis) continueAfter(millis + UNSAVED_MILLIS);
        else {
            var _ = hybrid.observe(HybridTime.ofMillis(millis), wall.millis());
        }
    }

    /// Keeps an only node from going back behind this time.
    private void continueAfter(long millis) {
        if (millis - wall.millis() <= maxLeadMillis || !isOnlyNode.getAsBoolean()) return;
        slowSinceMillis = millis + 1;
        slowSinceNanos = monotonicNanos;
        addLead();
    }

    private void addLead() {
        long slowMillis = slowSinceMillis + (monotonicNanos - slowSinceNanos) / 2_000_000;
        leadMillis = Math.max(0, slowMillis - wall.millis());
        wall =
                new TimeInterval(
                        wall.earliestMillis() + leadMillis, wall.latestMillis() + leadMillis);
    }

    /// Whether rows may be removed because they have expired by this clock.
    boolean isReliable() {
        return check.isConfirmed() && leadMillis == 0;
    }

    /// `newest`: the latest stamp in the node's data.
    NodeStatus.ClockStatus status(HybridTime newest) {
        long aheadMillis = Math.max(0, newest.millis() - wall.millis()) + leadMillis;
        if (check.fault().isPresent())
            return new NodeStatus.ClockStatus(true, "serves no requests: " + check.fault().get());
        if (!hybrid.isFar(aheadMillis)) return NodeStatus.ClockStatus.NORMAL;
        return new NodeStatus.ClockStatus(
                false,
                "has data from a time "
                        + aheadMillis / 1_000
                        + " s ahead of its clock: "
                        + (leadMillis > 0
                                ? "its own time runs at half speed"
                                : "requests for that data fail")
                        + " until the clock has caught up; if that takes too long, see Clocks in docs/operate/operations.md");
    }

    long monotonicNanos() {
        return monotonicNanos;
    }

    /// The wall time of the last reading.
    TimeInterval wall() {
        return wall;
    }

    long wallMillis() {
        return wall.millis();
    }

    /// The turn's time, later than every hybrid time observed so far. That of a paused node leaves
    /// no trace in the hybrid clock.
    CurrentTime now() {
        if (check.isPaused())
            return new CurrentTime(monotonicNanos, wall, HybridTime.ofMillis(wall.millis()));
        HybridTime time = hybrid.tick(wall.millis());
        behindMillis = Math.max(behindMillis, time.millis() - wall.millis());
        return new CurrentTime(monotonicNanos, wall, time);
    }

    /// The time of a call. That of the last turn could lie within a lease that has ended since.
    /// Null if the node is paused.
    @Nullable CurrentTime readNow() {
        read();
        return check.isPaused() ? null : now();
    }

    /// The most that the hybrid clock was ahead of the wall clock since the last call. It follows
    /// the fastest clock of the cluster, less the time that a frame travels.
    long takeBehindMillis() {
        long most = behindMillis;
        behindMillis = 0;
        return most;
    }
}
