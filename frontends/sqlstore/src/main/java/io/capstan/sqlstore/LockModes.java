package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.format.Feature;
import io.capstan.core.transaction.LockMode;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sqlstore.compat.EarlierLockModes;

/// Chooses the cluster's mode for a lock of the engine. Many threads call it at once.
final class LockModes {
    private final Keyspaces keyspaces;
    private final EarlierLockModes earlier;

    LockModes(CapstanClient client, Keyspaces keyspaces) {
        this.keyspaces = keyspaces;
        earlier =
                new EarlierLockModes(
                        client.runtime()::monotonicNanos,
                        () -> keyspaces.call(() -> client.seemsActive(Feature.KEY_LOCKS)));
    }

    LockMode of(KvTransaction.LockMode mode) {
        return switch (mode) {
            case SHARED -> LockMode.SHARED;
            case EXCLUSIVE -> LockMode.EXCLUSIVE;
            case KEY_SHARED -> allowedFor(LockMode.KEY_SHARED);
            case KEY_EXCLUSIVE -> allowedFor(LockMode.KEY_EXCLUSIVE);
        };
    }

    private LockMode allowedFor(LockMode keyMode) {
        return keyspaces.version.has(Feature.KEY_LOCKS) ? keyMode : earlier.allowedFor(keyMode);
    }
}
