package io.capstan.serving.session;

import io.capstan.core.Bytes;
import io.capstan.kernel.memory.NodeMemory;

/// Bytes that go to many clients. They count in the node's memory once, for as long as any
/// connection has not sent them. Only for the loop.
public final class SharedMessage {
    private final Bytes bytes;
    private int holders;

    public SharedMessage(Bytes bytes) {
        this.bytes = bytes;
    }

    public Bytes bytes() {
        return bytes;
    }

    /// False, without effect, if the node has too little left.
    public boolean tryHold(NodeMemory memory) {
        if (holders == 0
                && !memory.tryTake(bytes.length())
                && !memory.tryTakeFromReserve(bytes.length(), 0)) return false;
        holders++;
        return true;
    }

    public void release(NodeMemory memory) {
        if (--holders == 0) memory.add(-bytes.length());
    }
}
