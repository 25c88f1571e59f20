package io.capstan.kernel.memory;

import io.capstan.core.Internal;

/// What one holder, such as a request, has of the [NodeMemory]. For one thread at a time.
///
/// Closing returns everything, and a closed account takes nothing. So neither a failure nor a late
/// answer can leave a charge behind.
@Internal
public final class MemoryAccount implements AutoCloseable {
    private final NodeMemory node;
    private long heldBytes;
    private boolean isClosed;

    MemoryAccount(NodeMemory node) {
        this.node = node;
    }

    /// Call it before allocating. False, without effect, if the node has too little left.
    public boolean tryTake(long bytes) {
        if (isClosed || !(node.tryTake(bytes) || node.tryTakeFromReserve(bytes, heldBytes)))
            return false;
        heldBytes += bytes;
        return true;
    }

    /// For what cannot be refused, such as the answer to a write that has taken effect.
    public void take(long bytes) {
        if (isClosed) return;
        node.add(bytes);
        heldBytes += bytes;
    }

    /// Returns at most what it holds.
    public void release(long bytes) {
        if (heldBytes > 0) take(-Math.min(bytes, heldBytes));
    }

    public long heldBytes() {
        return heldBytes;
    }

    @Override
    public void close() {
        release(heldBytes);
        isClosed = true;
    }
}
