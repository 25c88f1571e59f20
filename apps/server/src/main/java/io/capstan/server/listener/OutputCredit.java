package io.capstan.server.listener;

import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.serving.session.SharedMessage;
import java.util.ArrayDeque;

/// Charges the answers that wait for one client to the node's memory. Only for the loop.
final class OutputCredit {
    /// So much is part of the heap that the limit on connections provides for each.
    static final int FREE_BYTES = 32 << 10;

    /// A shorter message is charged to each client, since its place in a queue takes memory too.
    private static final int MIN_SHARED_BYTES = 1 << 10;

    /// `end` counts all bytes that were written up to its last.
    private record Shared(SharedMessage message, long end) {}

    private final NodeMemory memory;
    private final MemoryAccount own;
    private final ArrayDeque<Shared> shared = new ArrayDeque<>(0);
    private long writtenBytes;
    private long sharedBytes;

    OutputCredit(NodeMemory memory) {
        this.memory = memory;
        own = memory.openAccount();
    }

    /// For an answer that follows `heldBytes` of unsent ones. False if there is no memory for it.
    boolean tryAdd(int bytes, long heldBytes) {
        long missing = heldBytes - sharedBytes + bytes - FREE_BYTES - own.heldBytes();
        if (missing > 0 && !own.tryTake(missing)) return false;
        writtenBytes += bytes;
        return true;
    }

    boolean tryAdd(SharedMessage message, long heldBytes) {
        int bytes = message.bytes().length();
        if (bytes < MIN_SHARED_BYTES || !message.tryHold(memory)) return tryAdd(bytes, heldBytes);
        writtenBytes += bytes;
        sharedBytes += bytes;
        shared.add(new Shared(message, writtenBytes));
        return true;
    }

    /// All but the last `heldBytes` have left.
    void shrinkTo(long heldBytes) {
        while (!shared.isEmpty() && shared.element().end <= writtenBytes - heldBytes) {
            SharedMessage sent = shared.remove().message;
            sharedBytes -= sent.bytes().length();
            sent.release(memory);
        }
        long needed = Math.max(0, heldBytes - sharedBytes - FREE_BYTES);
        if (needed < own.heldBytes()) own.release(own.heldBytes() - needed);
    }
}
