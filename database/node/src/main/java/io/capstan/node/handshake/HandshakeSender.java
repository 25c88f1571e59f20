package io.capstan.node.handshake;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.node.message.OutgoingFrames;
import java.util.List;

/// Sends handshake messages, each in a frame of its own.
///
/// A process asks like a client, under an endpoint of its own. So the answer reaches this process,
/// even if the peer accepts another one for the node, or knows another address. Behind a broken
/// link it also asks as its node, because a relay knows only nodes.
record HandshakeSender(Network network, OutgoingFrames outgoing, ClusterId cluster) {
    void ask(String address, HandshakeMessage.Question question) {
        network.sendToAddress(
                address,
                frame(NodeId.client(question.sender().processId()), question, HybridTime.ZERO));
    }

    /// Does nothing while the link works.
    void askThroughRelay(NodeId peer, HandshakeMessage.Question question) {
        var _ =
                outgoing.relayIfNeeded(
                        peer,
                        Network.Priority.LIVENESS,
                        frame(question.sender().node(), question, HybridTime.ZERO));
    }

    /// `wall`: for the [ClockCheck] of the asker.
    void answer(NodeId asker, HandshakeMessage.Answer answer, HybridTime wall) {
        Bytes frame = frame(answer.sender().node(), answer, wall);
        if (!outgoing.relayIfNeeded(asker, Network.Priority.LIVENESS, frame))
            network.send(asker, Network.Priority.LIVENESS, frame);
    }

    private Bytes frame(NodeId from, HandshakeMessage message, HybridTime time) {
        Frame.Header header =
                new Frame.Header(
                        Network.Priority.LIVENESS,
                        cluster,
                        from,
                        message.sender().incarnation(),
                        time,
                        0);
        Envelope envelope =
                Envelope.ofNode(Envelope.HANDSHAKE, HandshakeCodec.INSTANCE.encode(message));
        return FrameCodec.encode(new Frame(header, List.of(envelope)));
    }
}
