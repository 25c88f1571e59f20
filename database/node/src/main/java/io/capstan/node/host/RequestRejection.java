package io.capstan.node.host;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.dispatch.MessageDispatcher;
import io.capstan.node.handshake.ClockCheck;

/// All that a node does with its messages while it does not serve: it refuses clients. It also
/// saves the catalog at once, so that a removed node still knows of its removal after a restart.
record RequestRejection(
        Lifecycle lifecycle,
        MessageDispatcher messages,
        CatalogSync catalogSync,
        FrameSender sender,
        ClockCheck clock)
        implements HostPart {
    @Override
    public void run(CurrentTime now) {
        messages.rejectAll(lifecycle.refusal());
        catalogSync.saveNow(now.monotonicNanos());
        // Clients take their time from frames.
        sender.flush(
                clock.isPaused()
                        ? new CurrentTime(now.monotonicNanos(), now.wall(), HybridTime.ZERO)
                        : now);
    }

    @Override
    public boolean hasWork() {
        return catalogSync.isUnsaved();
    }

    @Override
    public long nextTimerNanos() {
        return catalogSync.nextTimerNanos();
    }
}
