package io.capstan.server.bootstrap;

import io.capstan.core.Bytes;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.node.identity.BootstrapCodec;
import io.capstan.node.identity.BootstrapMessage;
import java.util.List;
import java.util.Optional;

/// Messages about a founding in frames. Who asks does so like a client, under an endpoint of its
/// own, so that the answer comes back over the connection of the question. Each states which
/// cluster versions this program supports, as [Envelope] says.
final class BootstrapFrames {
    private BootstrapFrames() {}

    static Bytes frame(NodeId from, BootstrapMessage message) {
        SupportedVersions program = SupportedVersions.OF_THIS_PROGRAM;
        Bytes body = BootstrapCodec.INSTANCE.encode(message);
        Envelope envelope =
                new Envelope(
                        Envelope.BOOTSTRAP,
                        ShardId.NONE,
                        ReplicaId.NONE,
                        ReplicaId.NONE,
                        program.newest(),
                        TraceContext.NONE,
                        program.oldest(),
                        body);
        Frame.Header header =
                new Frame.Header(Priority.DATA, ClusterId.UNKNOWN, from, 1, HybridTime.ZERO, 1);
        return FrameCodec.encode(new Frame(header, List.of(envelope)));
    }

    /// The bootstrap message in a frame; empty if it has none. Throws
    /// [io.capstan.core.wire.MalformedDataException] if the frame is malformed.
    static Optional<BootstrapMessage> message(Frame frame) {
        return frame.envelopes().stream()
                .filter(envelope -> envelope.kind() == Envelope.BOOTSTRAP)
                .findFirst()
                .map(envelope -> BootstrapCodec.INSTANCE.decode(envelope.body()));
    }
}
