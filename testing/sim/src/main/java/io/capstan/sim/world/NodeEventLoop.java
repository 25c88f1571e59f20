package io.capstan.sim.world;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.RequestPort;
import io.capstan.core.request.Result;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.host.Host;
import io.capstan.node.host.WakingPort;
import io.capstan.sim.clock.SimClock;
import io.capstan.sim.disk.DeviceCompletions;
import io.capstan.sim.fault.FaultKind;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The event loop of one process: the host runs a turn soon after an input has arrived and when a
/// timer is due, unless the node is paused.
///
/// Invariants
/// 1. At most one turn is scheduled, and none while another one is running.
/// 2. Nothing reaches the host after its process has ended.
final class NodeEventLoop implements DeviceCompletions {
    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000_000;

    /// The longest time from an input to the turn that handles it.
    private static final int MAX_WAKEUP_MICROS = 40;

    /// Reading a client's frame and refusing its request takes a part of the service time.
    private static final int FRAMES_PER_SERVICE_TIME = 25;

    /// So often a caller finds that another thread uses the host, and sends a request.
    private static final double IN_USE_CHANCE = 0.25;

    private final World world;
    private final int place;
    private final ProcessRun process;
    private final SimClock clock;
    private final Randomness random;
    private @Nullable Host host;
    private @Nullable FaultKind pausedBy;
    private boolean turnScheduled;
    private long timerAt = Long.MAX_VALUE;
    private long pausedUntil;

    /// The time that the last turn has taken ends then.
    private long busyUntil;

    private long serviceNanos;
    private int clientFrames;

    /// Until then the node receives no frames from other nodes, because its machine was suspended.
    private long reconnectedAt;

    NodeEventLoop(World world, int place, ProcessRun process, SimClock clock, Randomness random) {
        this.world = world;
        this.place = place;
        this.process = process;
        this.clock = clock;
        this.random = random;
    }

    /// The process has recovered; from now on the loop runs this host.
    void start(Host recovered) {
        host = recovered;
    }

    boolean hasStarted() {
        return host != null;
    }

    Host host() {
        return Objects.requireNonNull(host, "the host has not started");
    }

    // ---- what wakes it ----------------------------------------------------------------------

    void received(NodeId from, Bytes frame) {
        if (world.now() < pausedUntil && pausedBy != null) {
            world.countFault(pausedBy);
            pausedBy = null;
        }
        if (!from.isClient() && world.now() < reconnectedAt) return;
        if (from.isClient()) clientFrames++;
        host().received(from, frame);
        scheduleTurn();
    }

    long heldUntil() {
        return process.isInTurn() ? Math.max(pausedUntil, world.now() + MICRO) : pausedUntil;
    }

    RequestPort requestPort() {
        return new WakingPort(host().requestPort(), () -> notifyHost(_ -> {}), this::tryCall);
    }

    /// A pause holds only the loop. So a caller meets the leader as the first thread of a real
    /// process does after its pause: before any turn has seen how much time has passed.
    private @Nullable NodeOutcome tryCall(RequestPort.Call call) {
        if (!process.isAtRest() || world.now() < busyUntil || random.chance(IN_USE_CHANCE))
            return null;
        try {
            return host().tryCall(call, this::scheduleTurn);
        } catch (NodeCrashed | KvStore.Damaged _) {
            return null;
        }
    }

    @Override
    public void synced(long ticket) {
        notifyHost(to -> to.synced(ticket));
    }

    @Override
    public void syncFailed(long ticket) {
        world.logEvent(place, "a sync failed");
        notifyHost(to -> to.syncFailed(ticket));
    }

    @Override
    public void flushed(long ticket) {
        notifyHost(to -> to.flushed(ticket));
    }

    void readFinished(long ticket, Result result) {
        notifyHost(to -> to.readFinished(ticket, result));
    }

    private void notifyHost(Consumer<Host> told) {
        if (!process.isAlive()) return;
        told.accept(host());
        scheduleTurn();
    }

    private void scheduleTurn() {
        if (turnScheduled || process.isInTurn()) return;
        turnScheduled = true;
        long soon = world.now() + (1 + random.below(MAX_WAKEUP_MICROS)) * MICRO;
        world.scheduler().at(Math.max(soon, Math.max(pausedUntil, busyUntil)), this::runTurn);
    }

    // ---- turns and timers -------------------------------------------------------------------

    /// A turn that was scheduled for the end of a pause may still come after the node was resumed
    /// earlier and is now paused within another turn.
    private void runTurn() {
        if (!process.isAlive() || process.isInTurn()) return;
        turnScheduled = false;
        if (world.now() < pausedUntil) {
            scheduleTurn();
            return;
        }
        if (!process.execute(host()::turn)) return;
        if (host().failure().isPresent()) {
            process.exit();
            return;
        }
        spendServiceTime();
        scheduleNext();
    }

    void setServiceTime(long nanos) {
        serviceNanos = nanos;
    }

    private void spendServiceTime() {
        long took =
                serviceNanos * world.observer().takeHandledRequests(place)
                        + serviceNanos * clientFrames / FRAMES_PER_SERVICE_TIME;
        clientFrames = 0;
        if (serviceNanos == 0) return;
        busyUntil = world.now() + took;
        host().turnTook(took);
    }

    /// After a turn, schedules the next one if there is work, or else the next timer.
    void scheduleNext() {
        if (host().hasWork()) {
            scheduleTurn();
            return;
        }
        long due = host().nextTimerNanos();
        if (due == Long.MAX_VALUE) return;
        long at = clock.virtualNanosAt(due);
        if (at >= timerAt) return;
        timerAt = at;
        world.scheduler().at(at, () -> timerDue(at));
    }

    private void timerDue(long at) {
        if (timerAt == at) timerAt = Long.MAX_VALUE;
        if (!process.isAlive() || turnScheduled || process.isInTurn()) return;
        if (process.isSpinning(at)) {
            process.end();
            world.observer()
                    .hostObserver(place)
                    .actorStopped(
                            ActorAddress.ofNode(host().id()),
                            new IllegalStateException(
                                    "endless loop: timers keep firing at the same moment"));
            return;
        }
        turnScheduled = true;
        world.scheduler()
                .at(Math.max(world.now(), Math.max(pausedUntil, busyUntil)), this::runTurn);
    }

    // ---- what holds it up -------------------------------------------------------------------

    /// Pauses at the `calls`-th port call from now on; if that is 0, at once, between two turns.
    void pause(int calls, long nanos) {
        hold(FaultKind.PAUSE, calls, nanos);
    }

    /// Like [#pause], but suspends the whole machine: its monotonic clock stops, too.
    void suspend(int calls, long nanos) {
        hold(FaultKind.SUSPEND, calls, nanos);
    }

    private void hold(FaultKind kind, int calls, long nanos) {
        if (calls == 0 || world.isNestedTooDeep()) holdNow(kind, nanos);
        else process.injectAtCall(calls, () -> holdWithinTurn(kind, nanos));
    }

    /// If the node is paused between two turns, it continues at once.
    void resume() {
        if (world.now() >= pausedUntil || process.isInTurn()) return;
        pausedUntil = world.now();
        clock.resume();
        reconnectedAt = Math.min(reconnectedAt, world.now() + SimNode.RECONNECT_NANOS);
        turnScheduled = false;
        scheduleTurn();
    }

    private void holdNow(FaultKind kind, long nanos) {
        world.logEvent(place, held(kind) + " for " + nanos / MILLI + " ms");
        markHeld(kind, nanos);
    }

    private void holdWithinTurn(FaultKind kind, long nanos) {
        if (world.isNestedTooDeep()) {
            holdNow(kind, nanos);
            return;
        }
        world.logEvent(place, held(kind) + " in the middle of a turn for " + nanos / MILLI + " ms");
        markHeld(kind, nanos);
        world.runNested(nanos);
    }

    private static String held(FaultKind kind) {
        return kind == FaultKind.SUSPEND ? "suspended" : "paused";
    }

    private void markHeld(FaultKind kind, long nanos) {
        pausedUntil = Math.max(pausedUntil, world.now() + nanos);
        pausedBy = kind;
        if (kind != FaultKind.SUSPEND) return;
        clock.suspend(pausedUntil);
        reconnectedAt = pausedUntil + SimNode.RECONNECT_NANOS;
    }
}
