package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.format.Feature;
import io.capstan.core.transaction.LockMode;
import io.capstan.sql.store.KvTransaction;

/// Chooses the cluster's mode for a lock of the engine. Until the cluster has the modes for keys,
/// it takes the ordinary ones, of which the shared one also keeps out updates. Many threads call it
/// at once.
final class LockModes {
    private static final long RECHECK_NANOS = 1_000_000_000;

    private final CapstanClient client;
    private final Keyspaces keyspaces;
    private volatile boolean hasKeyModes;
    private volatile long checkedNanos;

    LockModes(CapstanClient client, Keyspaces keyspaces) {
        this.client = client;
        this.keyspaces = keyspaces;
        checkedNanos = client.runtime().monotonicNanos() - RECHECK_NANOS;
    }

    LockMode of(KvTransaction.LockMode mode) {
        return switch (mode) {
            case SHARED -> LockMode.SHARED;
            case EXCLUSIVE -> LockMode.EXCLUSIVE;
            case KEY_SHARED -> hasKeyModes() ? LockMode.KEY_SHARED : LockMode.SHARED;
            case KEY_EXCLUSIVE -> hasKeyModes() ? LockMode.KEY_EXCLUSIVE : LockMode.EXCLUSIVE;
        };
    }

    private boolean hasKeyModes() {
        if (keyspaces.version.has(Feature.KEY_LOCKS)) return true;
        if (hasKeyModes || client.runtime().monotonicNanos() - checkedNanos < RECHECK_NANOS)
            return hasKeyModes;
        if (keyspaces.call(() -> client.seemsActive(Feature.KEY_LOCKS))) hasKeyModes = true;
        checkedNanos = client.runtime().monotonicNanos();
        return hasKeyModes;
    }
}
