package io.capstan.node.message;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;

/// A whole frame of one node for another, which third nodes carry. `links`: how many it has crossed
/// when it arrives at the next node.
public record RelayedFrame(NodeId receiver, int links, Bytes frame) {
    /// The longest route. A frame is dropped there, so that it cannot circle while routes change.
    public static final int MAX_LINKS = 4;

    /// The size of its body without the frame, in bytes.
    static final int HEADER_BYTES = 8 + 1;

    /// Empty at the end of the longest route.
    public Optional<RelayedFrame> overNextLink() {
        return links < MAX_LINKS
                ? Optional.of(new RelayedFrame(receiver, links + 1, frame))
                : Optional.empty();
    }

    Envelope toEnvelope() {
        WireWriter out = new WireWriter(HEADER_BYTES + frame.length());
        out.i64(receiver.value()).u8(links).raw(frame);
        return Envelope.ofNode(Envelope.RELAYED, out.take());
    }

    static RelayedFrame decode(Bytes body) {
        WireReader in = new WireReader(body);
        var relayed = new RelayedFrame(new NodeId(in.i64()), in.u8(), in.raw(in.remaining()));
        if (relayed.receiver.isClient() || FrameCodec.sender(relayed.frame).isClient())
            throw new MalformedDataException("a relayed frame from or to a client");
        return relayed;
    }
}
