package io.capstan.core.compat;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.KeyRead;

/// The read of a locked key without a row. It has no version that another holder of the lock would
/// change, so the leader accepts it only while the transaction still has the lock.
///
/// The public [KeyRead] cannot grow, and shards store it. So a version that no row has marks it.
public final class AbsentLockedReads {
    private AbsentLockedReads() {}

    public static KeyRead of(Bytes key) {
        return new KeyRead(key, HybridTime.MAX);
    }

    public static boolean isOne(KeyRead read) {
        return read.version().equals(HybridTime.MAX);
    }

    /// The version that the row must have, for a read of any kind.
    public static HybridTime expectedBy(KeyRead read) {
        return isOne(read) ? HybridTime.ZERO : read.version();
    }
}
