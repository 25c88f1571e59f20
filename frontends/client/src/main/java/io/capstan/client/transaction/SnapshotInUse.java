package io.capstan.client.transaction;

import io.capstan.core.time.HybridTime;

/// The time as of which one reader reads now. The reader sets it, and a [VersionHolder] looks at it
/// from another thread.
public final class SnapshotInUse {
    private volatile HybridTime time = HybridTime.ZERO;
    private volatile boolean ended;

    /// Zero while it needs no snapshot.
    public void set(HybridTime now) {
        time = now;
    }

    public void end() {
        ended = true;
    }

    public HybridTime time() {
        return time;
    }

    boolean hasEnded() {
        return ended;
    }
}
