package io.capstan.overload;

import io.capstan.core.Invariant;
import java.time.Duration;

/// Stops the calls to one target after too many have failed in a row, and lets single probes find
/// out when it works again. One thread at a time.
///
/// ```
/// CLOSED ── failures in a row ──▶ OPEN ── pause is over ──▶ HALF_OPEN ── success ──▶ CLOSED
///                                  ▲───── the probe fails; the pause doubles ──┘
/// ```
///
/// Any success closes it, also that of a call which began earlier. A probe that never reports is
/// replaced after `callTimeout`.
public final class CircuitBreaker {

    public enum State {
        CLOSED,
        OPEN,
        /// A probe may go, or is on its way.
        HALF_OPEN
    }

    /// It opens after `failures` in a row, for `firstPause`. Failed probes double that up to
    /// `maxPause`. `callTimeout`: by then a call has reported its success or failure.
    public record Settings(
            int failures, Duration firstPause, Duration maxPause, Duration callTimeout) {

        public Settings {
            Invariant.check(failures >= 1, "a breaker that opens after %s failures", failures);
            Invariant.check(
                    firstPause.isPositive() && maxPause.compareTo(firstPause) >= 0,
                    "pauses of %s to %s",
                    firstPause,
                    maxPause);
        }
    }

    private final Settings settings;
    private int failuresInRow;
    private boolean isProbing;
    private boolean hasProbeFailed;
    private long pauseNanos;
    private long nextProbeNanos;
    private long timesOpened;

    public CircuitBreaker(Settings settings) {
        this.settings = settings;
    }

    /// Whether a call may go now. If that makes it the probe, no other may until it has reported.
    public boolean tryCall(long nowNanos) {
        if (isClosed()) return true;
        if (waitNanos(nowNanos) > 0) return false;
        isProbing = true;
        nextProbeNanos = nowNanos + settings.callTimeout().toNanos() + pauseNanos;
        return true;
    }

    /// How long [#tryCall] will refuse, unless a call reports meanwhile; 0 if it does not.
    public long waitNanos(long nowNanos) {
        return isClosed() ? 0 : Math.max(0, nextProbeNanos - nowNanos);
    }

    public void succeeded() {
        failuresInRow = 0;
        isProbing = false;
        hasProbeFailed = false;
    }

    /// Calls that began before it opened, and fail during the pause, do not prolong that.
    public void failed(long nowNanos) {
        if (isClosed()) {
            if (++failuresInRow < settings.failures()) return;
            timesOpened++;
            pause(settings.firstPause().toNanos(), nowNanos);
        } else if (isProbing) {
            hasProbeFailed = true;
            pause(Math.min(settings.maxPause().toNanos(), 2 * pauseNanos), nowNanos);
        }
    }

    private void pause(long nanos, long nowNanos) {
        isProbing = false;
        pauseNanos = nanos;
        nextProbeNanos = nowNanos + nanos;
    }

    public State state(long nowNanos) {
        if (isClosed()) return State.CLOSED;
        return isProbing || waitNanos(nowNanos) == 0 ? State.HALF_OPEN : State.OPEN;
    }

    /// Whether a probe has failed since it opened.
    public boolean hasProbeFailed() {
        return hasProbeFailed;
    }

    /// How often it has gone from closed to open.
    public long timesOpened() {
        return timesOpened;
    }

    private boolean isClosed() {
        return failuresInRow < settings.failures();
    }
}
