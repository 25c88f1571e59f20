package io.capstan.sqlstore.compat;

import io.capstan.core.transaction.LockMode;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Until the cluster has the lock modes for keys, the ordinary ones stand in, of which the shared
/// one also keeps out updates. Many threads call it at once.
public final class EarlierLockModes {
    private static final long RECHECK_NANOS = 1_000_000_000;

    private final LongSupplier clock;
    private final BooleanSupplier askCluster;
    private volatile boolean hasKeyModes;
    private volatile long checkedNanos;

    /// @param askCluster whether it has the modes for keys
    public EarlierLockModes(LongSupplier clock, BooleanSupplier askCluster) {
        this.clock = clock;
        this.askCluster = askCluster;
        checkedNanos = clock.getAsLong() - RECHECK_NANOS;
    }

    public LockMode allowedFor(LockMode keyMode) {
        if (hasKeyModes()) return keyMode;
        return keyMode == LockMode.KEY_SHARED ? LockMode.SHARED : LockMode.EXCLUSIVE;
    }

    private boolean hasKeyModes() {
        if (hasKeyModes || clock.getAsLong() - checkedNanos < RECHECK_NANOS) return hasKeyModes;
        if (askCluster.getAsBoolean()) hasKeyModes = true;
        checkedNanos = clock.getAsLong();
        return hasKeyModes;
    }
}
