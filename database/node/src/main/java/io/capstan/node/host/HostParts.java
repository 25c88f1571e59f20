package io.capstan.node.host;

import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;

/// Runs parts in a fixed order, as one part. If one of them stops the node, the rest do not run.
final class HostParts implements HostPart {
    private final Lifecycle lifecycle;
    private final HostPart[] parts;

    HostParts(Lifecycle lifecycle, HostPart... parts) {
        this.lifecycle = lifecycle;
        this.parts = parts;
    }

    @Override
    public void run(CurrentTime now) {
        for (HostPart part : parts) {
            if (lifecycle.hasStopped()) return;
            part.run(now);
        }
    }

    @Override
    public boolean hasWork() {
        for (HostPart part : parts) if (part.hasWork()) return true;
        return false;
    }

    @Override
    public long nextTimerNanos() {
        long next = Long.MAX_VALUE;
        for (HostPart part : parts) next = Math.min(next, part.nextTimerNanos());
        return next;
    }
}
