package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;

/// The frames that concern a connection itself: refusals and logins. They have no sender.
public final class ConnectionFrames {
    private ConnectionFrames() {}

    public static Bytes refusal(ErrorCode code, String message) {
        return frame(
                Envelope.REFUSED, OutcomeCodec.INSTANCE.encode(new Outcome.Refused(code, message)));
    }

    /// Empty for any other frame.
    public static Optional<Outcome.Refused> refusalIn(Bytes frame) {
        return body(Envelope.REFUSED, frame)
                .map(OutcomeCodec.INSTANCE::decode)
                .filter(Outcome.Refused.class::isInstance)
                .map(Outcome.Refused.class::cast);
    }

    public static Bytes login(Bytes message) {
        return frame(Envelope.LOGIN, message);
    }

    /// Empty for any other frame.
    public static Optional<Bytes> loginIn(Bytes frame) {
        return body(Envelope.LOGIN, frame);
    }

    private static Bytes frame(int kind, Bytes body) {
        var header =
                new Frame.Header(
                        Network.Priority.DATA,
                        ClusterId.UNKNOWN,
                        NodeId.NONE,
                        1,
                        HybridTime.ZERO,
                        1);
        return FrameCodec.encode(new Frame(header, List.of(Envelope.ofNode(kind, body))));
    }

    private static Optional<Bytes> body(int kind, Bytes frame) {
        if (!FrameCodec.sender(frame).isNone()) return Optional.empty();
        return FrameCodec.decode(frame).envelopes().stream()
                .filter(envelope -> envelope.kind() == kind)
                .map(Envelope::body)
                .findFirst();
    }
}
