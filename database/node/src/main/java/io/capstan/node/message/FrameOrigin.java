package io.capstan.node.message;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// The first message of every frame between nodes that use handshakes: which process sends it, to
/// which node, and up to which batch the sender's log is durable. So whoever has received a vote or
/// an acknowledgement can recognize a data folder that lacks it.
public record FrameOrigin(NodeId receiver, long processId, long logPosition) {
    /// The maximum size of its body, in bytes.
    static final int MAX_BYTES = 8 + 8 + 9;

    Envelope toEnvelope() {
        WireWriter out = new WireWriter(MAX_BYTES);
        out.i64(receiver.value()).i64(processId).varint(logPosition);
        return Envelope.ofNode(Envelope.ORIGIN, out.take());
    }

    static FrameOrigin decode(Bytes body) {
        WireReader in = new WireReader(body);
        FrameOrigin origin = new FrameOrigin(new NodeId(in.i64()), in.i64(), in.varint());
        in.requireEnd();
        return origin;
    }
}
