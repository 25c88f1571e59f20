package io.capstan.node.host;

import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.dispatch.RequestDispatcher;

/// Removes expired requests that wait at replicas. It sets no timer on an idle node.
final class RequestExpiry implements HostPart {
    private static final long CHECK_NANOS = 1_000_000_000L;

    private final RequestDispatcher requests;
    private long nextCheckNanos = Long.MAX_VALUE;

    RequestExpiry(RequestDispatcher requests) {
        this.requests = requests;
    }

    /// A replica has worked, so requests may wait there now.
    void checkLater(long nowNanos) {
        if (nextCheckNanos == Long.MAX_VALUE) nextCheckNanos = nowNanos + CHECK_NANOS;
    }

    @Override
    public void run(CurrentTime now) {
        long nanos = now.monotonicNanos();
        if (nanos < nextCheckNanos) return;
        nextCheckNanos = requests.sweepWaiting() ? nanos + CHECK_NANOS : Long.MAX_VALUE;
    }

    @Override
    public long nextTimerNanos() {
        return nextCheckNanos;
    }
}
