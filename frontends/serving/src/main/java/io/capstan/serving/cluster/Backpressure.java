package io.capstan.serving.cluster;

import io.capstan.serving.session.ClientConnection;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Slows down the clients that send many requests at once, before the node has to refuse any. All
/// gateways of a node share it. Only for the event loop.
///
/// While the node is busy, a connection with several unanswered requests is not read. A client that
/// waits for its answers is never held back, so one client's flood stops nobody else.
public final class Backpressure {
    /// A connection with fewer unanswered requests is always read.
    public static final int BUSY_WINDOW = 8;

    private static final Duration RECHECK = Duration.ofMillis(10);

    /// The node counts as busy for so long after admission, here or at a replica, has shed a
    /// request.
    private static final Duration AFTER_SHEDDING = Duration.ofMillis(250);

    private final GatewayLoop loop;
    private final BooleanSupplier isNodeBusy;
    private final Set<ClientConnection> paused = new LinkedHashSet<>();
    private long busyUntilNanos;

    public Backpressure(GatewayLoop loop, BooleanSupplier isNodeBusy) {
        this.loop = loop;
        this.isNodeBusy = isNodeBusy;
        busyUntilNanos = loop.monotonicNanos();
    }

    /// Whether the session must leave its input unread now. If so, it is woken soon to ask again.
    public boolean pauses(ClientConnection connection, int unansweredRequests) {
        if (unansweredRequests < BUSY_WINDOW || connection.endReason() != null || !isBusy())
            return false;
        if (paused.isEmpty()) {
            var _ = loop.schedule(RECHECK, this::wakeAll);
        }
        paused.add(connection);
        return true;
    }

    public void requestWasShed() {
        busyUntilNanos = loop.monotonicNanos() + AFTER_SHEDDING.toNanos();
    }

    private boolean isBusy() {
        return loop.monotonicNanos() - busyUntilNanos < 0 || isNodeBusy.getAsBoolean();
    }

    private void wakeAll() {
        paused.forEach(ClientConnection::wake);
        paused.clear();
    }
}
