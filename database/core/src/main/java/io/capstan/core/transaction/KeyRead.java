package io.capstan.core.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.time.HybridTime;

/// A key and the version that a transaction read; [HybridTime#ZERO] if there was no row.
public record KeyRead(Bytes key, HybridTime version) {
    /// A key without a row has no version that another holder of its lock would change. So the
    /// leader accepts this read only while the transaction still has the lock.
    @Internal
    public static KeyRead ofAbsentLocked(Bytes key) {
        return new KeyRead(key, HybridTime.MAX);
    }

    @Internal
    public boolean needsLock() {
        return version.equals(HybridTime.MAX);
    }

    /// The version that the row must have.
    @Internal
    public HybridTime expected() {
        return needsLock() ? HybridTime.ZERO : version;
    }
}
