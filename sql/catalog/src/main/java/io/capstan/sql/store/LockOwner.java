package io.capstan.sql.store;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session as the owner of all its transactions' locks. The store finds the deadlocks among
/// owners.
public final class LockOwner {
    private @Nullable Object state;

    /// What the store keeps for this owner.
    public <T> T state(Class<T> type, Supplier<T> initial) {
        if (state == null) state = initial.get();
        return type.cast(state);
    }
}
