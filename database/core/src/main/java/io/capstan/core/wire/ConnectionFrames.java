package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;

/// The frames that concern a connection itself: refusals, logins, and the check of a node's
/// identity. Only the confirmation of an identity has a sender.
public final class ConnectionFrames {
    private ConnectionFrames() {}

    public static Bytes refusal(ErrorCode code, String message) {
        return frame(Envelope.REFUSED, OutcomeCodec.INSTANCE.encode(new Refusal(code, message)));
    }

    /// Empty for any other frame.
    public static Optional<Refusal> refusalIn(Bytes frame) {
        return body(Envelope.REFUSED, frame)
                .map(OutcomeCodec.INSTANCE::decode)
                .filter(Refusal.class::isInstance)
                .map(Refusal.class::cast);
    }

    public static Bytes login(Bytes message) {
        return frame(Envelope.LOGIN, message);
    }

    /// Empty for any other frame.
    public static Optional<Bytes> loginIn(Bytes frame) {
        return body(Envelope.LOGIN, frame);
    }

    public static Bytes identityQuestion(NodeIdentity expected) {
        WireWriter out = new WireWriter();
        out.i64(expected.cluster().value()).i64(expected.node().value());
        return frame(Envelope.IDENTITY, out.take());
    }

    /// Empty for any other frame.
    public static Optional<NodeIdentity> identityQuestionIn(Bytes frame) {
        return body(Envelope.IDENTITY, frame).map(ConnectionFrames::identity);
    }

    private static NodeIdentity identity(Bytes body) {
        WireReader in = new WireReader(body);
        var identity = new NodeIdentity(new ClusterId(in.i64()), new NodeId(in.i64()));
        in.requireEnd();
        return identity;
    }

    /// The answer of the expected node. Any other node refuses the connection.
    public static Bytes identityConfirmation(NodeIdentity own) {
        return frame(own.cluster(), own.node(), List.of());
    }

    private static Bytes frame(int kind, Bytes body) {
        return frame(ClusterId.UNKNOWN, NodeId.NONE, List.of(Envelope.ofNode(kind, body)));
    }

    private static Bytes frame(ClusterId cluster, NodeId from, List<Envelope> envelopes) {
        var header = new Frame.Header(Network.Priority.DATA, cluster, from, 1, HybridTime.ZERO, 1);
        return FrameCodec.encode(new Frame(header, envelopes));
    }

    private static Optional<Bytes> body(int kind, Bytes frame) {
        if (!FrameCodec.sender(frame).isNone()) return Optional.empty();
        return FrameCodec.decode(frame).envelopes().stream()
                .filter(envelope -> envelope.kind() == kind)
                .map(Envelope::body)
                .findFirst();
    }
}
