package io.capstan.sim.world;

import io.capstan.kernel.port.KvStore;
import org.jspecify.annotations.Nullable;

/// One run of a node's process, from its start to its crash. Events scheduled for it have no effect
/// afterwards.
///
/// A fault can be set to happen at one of the host's next port calls: in the middle of a turn,
/// between two effects.
final class ProcessRun {
    private static final int MAX_TIMERS_AT_ONCE = 1_000;

    private final Runnable onExit;
    private boolean alive = true;
    private long lastTimer = -1;
    private int timersAtOnce;
    private boolean inTurn;
    private int callsLeft;
    private @Nullable Runnable pendingFault;
    private @Nullable Runnable faultAfterNextSync;

    /// `onExit` runs when the process ends by itself.
    ProcessRun(Runnable onExit) {
        this.onExit = onExit;
    }

    void exit() {
        end();
        onExit.run();
    }

    boolean isAlive() {
        return alive;
    }

    void end() {
        alive = false;
        pendingFault = null;
        faultAfterNextSync = null;
    }

    boolean isInTurn() {
        return inTurn;
    }

    /// Whether it is between two turns, and no fault waits for the next one.
    boolean isAtRest() {
        return alive && !inTurn && pendingFault == null;
    }

    /// Runs `pendingFault` at the `calls`-th port call from now on.
    void injectAtCall(int calls, Runnable pendingFault) {
        this.callsLeft = calls;
        this.pendingFault = pendingFault;
    }

    /// Runs `pendingFault` at the first port call after the next sync has begun, while writes are
    /// in progress.
    void injectAfterNextSync(Runnable pendingFault) {
        this.faultAfterNextSync = pendingFault;
    }

    void syncStarted() {
        if (faultAfterNextSync == null) return;
        injectAtCall(1, faultAfterNextSync);
        faultAfterNextSync = null;
    }

    /// Whether so many timers have fired at this one moment that the host must be in an endless
    /// loop.
    boolean isSpinning(long at) {
        timersAtOnce = at == lastTimer ? timersAtOnce + 1 : 0;
        lastTimer = at;
        return timersAtOnce > MAX_TIMERS_AT_ONCE;
    }

    /// Called before every effect and every reading of the clock. Throws [NodeCrashed] if the
    /// process has crashed; otherwise returns, possibly much later.
    void beforeEffect() {
        if (pendingFault != null && --callsLeft <= 0) {
            Runnable hits = pendingFault;
            pendingFault = null;
            hits.run();
        }
        if (!alive) throw new NodeCrashed();
    }

    /// Runs a part of the host's work; returns false if the process crashed during it.
    boolean execute(Runnable work) {
        inTurn = true;
        try {
            work.run();
        } catch (NodeCrashed | KvStore.Damaged _) {
            return false;
        } finally {
            inTurn = false;
        }
        return alive;
    }
}
