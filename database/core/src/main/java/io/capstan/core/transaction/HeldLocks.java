package io.capstan.core.transaction;

import io.capstan.core.Bytes;
import java.util.List;

/// Locks of one mode that an attempt has in a shard. The empty key stands for the whole shard:
/// `SHARED` keeps out all writers, `KEY_SHARED` announces a writer of some rows, and `EXCLUSIVE`
/// does both.
public record HeldLocks(Attempt attempt, LockMode mode, List<Bytes> keys) {
    public HeldLocks {
        keys = List.copyOf(keys);
    }
}
