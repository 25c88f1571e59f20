package io.capstan.node.message;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Request;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.RequestCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A frame on its way to the host. Decoding needs no state, so the loop that has read the frame may
/// do that for the host.
public final class ArrivedFrame {
    public final NodeId from;
    final Bytes bytes;
    final boolean wasRelayed;

    private @Nullable Frame frame;

    /// By the places of their envelopes.
    private List<@Nullable Request> requests = Collections.emptyList();

    public ArrivedFrame(NodeId from, Bytes bytes) {
        this(from, bytes, false);
    }

    static ArrivedFrame relayed(Bytes bytes) {
        return new ArrivedFrame(FrameCodec.sender(bytes), bytes, true);
    }

    private ArrivedFrame(NodeId from, Bytes bytes, boolean wasRelayed) {
        this.from = from;
        this.bytes = bytes;
        this.wasRelayed = wasRelayed;
    }

    public int length() {
        return bytes.length();
    }

    /// Call it before the host has the frame.
    public void decodeAhead() {
        try {
            frame = FrameCodec.decode(bytes);
            requests = new ArrayList<>(frame.envelopes().size());
            for (Envelope each : frame.envelopes())
                requests.add(
                        each.kind() == Envelope.REQUEST
                                ? RequestCodec.INSTANCE.decode(each.body())
                                : null);
        } catch (MalformedDataException e) {
            // The host decodes the rest, and reports what is wrong.
        }
    }

    Frame frame() {
        return frame == null ? FrameCodec.decode(bytes) : frame;
    }

    /// The request in the envelope at this place; null if it is not decoded yet.
    @Nullable Request requestAt(int place) {
        return place < requests.size() ? requests.get(place) : null;
    }
}
