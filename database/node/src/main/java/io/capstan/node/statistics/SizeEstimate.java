package io.capstan.node.statistics;

import io.capstan.core.Bytes;
import io.capstan.storage.shard.ShardStore;
import java.util.Optional;

/// A replica's size and middle key, kept so that reports about idle replicas leave the store alone.
final class SizeEstimate {
    /// Compactions change the size of an idle replica too.
    private static final long MAX_AGE_NANOS = 60_000_000_000L;

    private long bytes;
    private long atIndex = -1;
    private long atNanos;
    private Optional<Bytes> middleKey = Optional.empty();
    private long bytesAtMiddleKey;
    private long middleKeyNanos;
    private long middleKeyIndex;

    long bytes(ShardStore store, long nowNanos) {
        if (store.writtenIndex() != atIndex || nowNanos - atNanos >= MAX_AGE_NANOS) {
            bytes = store.estimatedBytes();
            atIndex = store.writtenIndex();
            atNanos = nowNanos;
        }
        return bytes;
    }

    /// Whether the size has changed by an eighth, or other rows may have replaced those that were
    /// there a while ago.
    boolean needsMiddleKey() {
        return Math.abs(bytes - bytesAtMiddleKey) > bytesAtMiddleKey / 8
                || (bytes > 0
                        && atIndex != middleKeyIndex
                        && atNanos - middleKeyNanos >= MAX_AGE_NANOS);
    }

    void findMiddleKey(ShardStore store) {
        middleKey = store.middleKey();
        bytesAtMiddleKey = bytes;
        middleKeyNanos = atNanos;
        middleKeyIndex = atIndex;
    }

    Optional<Bytes> middleKey() {
        return middleKey;
    }
}
