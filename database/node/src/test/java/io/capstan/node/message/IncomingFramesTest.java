package io.capstan.node.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.request.Request;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.kernel.time.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The effect of forged frames on the frames of others.
class IncomingFramesTest {
    private static final ClusterId CLUSTER = new ClusterId(3);
    private static final NodeId NODE = new NodeId(7);
    private static final NodeId RELAY = new NodeId(8);
    private static final NodeId CLIENT = NodeId.client(9);

    private final IncomingFrames frames =
            new IncomingFrames(CLUSTER, new HybridClock(250), new AnySender(), new LastHop());
    private final List<String> received = new ArrayList<>();

    private final IncomingFrames.Receiver receiver =
            new IncomingFrames.Receiver() {
                @Override
                public void envelope(
                        Frame.Header header,
                        Envelope envelope,
                        @Nullable Request request,
                        boolean repeated) {
                    received.add((repeated ? "again " : "") + header.from());
                }

                @Override
                public void refused(NodeId from, String why) {
                    received.add(why);
                }

                @Override
                public void ofOtherCluster(Frame.Header header, Envelope envelope) {
                    received.add("foreign " + header.from());
                }
            };

    private static Bytes frame(NodeId from, Priority priority, long lamport) {
        Envelope envelope =
                new Envelope(
                        Envelope.REQUEST,
                        ShardId.NONE,
                        ReplicaId.NONE,
                        ReplicaId.NONE,
                        0,
                        TraceContext.NONE,
                        0,
                        Bytes.EMPTY);
        return FrameCodec.encode(
                new Frame(
                        new Frame.Header(priority, CLUSTER, from, 1, HybridTime.ZERO, lamport),
                        List.of(envelope)));
    }

    private String deliver(NodeId from, long lamport) {
        received.clear();
        var arrived = new ArrivedFrame(from, frame(from, Priority.DATA, lamport));
        // Its request is malformed, which only the host may report.
        arrived.decodeAhead();
        assertThat(frames.offer(arrived)).isTrue();
        frames.markTurn();
        frames.drain(0, receiver);
        return String.join(" ", received);
    }

    @Test
    void aClientFrameCannotExhaustTheLamportTime() {
        assertThat(deliver(NODE, 10)).isEqualTo("n7");
        assertThat(deliver(CLIENT, IncomingFrames.MAX_LAMPORT)).isEqualTo("c9");
        assertThat(frames.lamport()).isEqualTo(10);
        assertThat(deliver(CLIENT, 12)).contains("c9");
        assertThat(frames.lamport()).isEqualTo(12);
    }

    @Test
    void anImpossibleLamportTimeIsRefused() {
        assertThat(deliver(NODE, Long.MAX_VALUE)).contains("a Lamport time of " + Long.MAX_VALUE);
        assertThat(deliver(NODE, -1)).contains("a Lamport time of -1");
        assertThat(frames.lamport()).isZero();
    }

    @Test
    void manyClientsDoNotEvictANode() {
        assertThat(deliver(NODE, 10)).isEqualTo("n7");
        for (int i = 1; i <= 2 * IncomingFrames.MAX_SENDERS; i++) deliver(NodeId.client(i), 1);
        assertThat(deliver(NODE, 10)).isEqualTo("again n7");
    }

    @Test
    void clientLivenessFramesAreQueuedAsData() {
        assertThat(frames.offer(new ArrivedFrame(CLIENT, frame(CLIENT, Priority.LIVENESS, 1))))
                .isTrue();
        assertThat(frames.waitingBytes()).isPositive();
        assertThat(frames.offer(new ArrivedFrame(NODE, frame(NODE, Priority.LIVENESS, 1))))
                .isTrue();
        frames.markTurn();
        frames.drain(0, receiver);
        assertThat(received).containsExactly("n7", "c9");
    }

    private static final class AnySender implements IncomingFrames.SenderCheck {
        @Override
        public void handshakeReceived(NodeId from, HybridTime sent, Bytes body) {}

        @Override
        public boolean accepts(Frame.Header header, @Nullable FrameOrigin origin) {
            return true;
        }
    }

    private static Bytes carrying(Bytes inner, NodeId relay, long lamport) {
        var header = new Frame.Header(Priority.DATA, CLUSTER, relay, 1, HybridTime.ZERO, lamport);
        return FrameCodec.encode(
                new Frame(header, List.of(new RelayedFrame(new NodeId(1), 2, inner).toEnvelope())));
    }

    private void deliverFrom(Bytes... all) {
        for (Bytes each : all)
            assertThat(frames.offer(new ArrivedFrame(FrameCodec.sender(each), each))).isTrue();
        frames.markTurn();
        frames.drain(0, receiver);
    }

    @Test
    void aFrameThatArrivesByTwoWaysIsRecognizedAndARepeatedCarrierIsIgnored() {
        Bytes inner = frame(NODE, Priority.DATA, 1);
        deliverFrom(carrying(inner, RELAY, 1), carrying(inner, RELAY, 1), inner);
        assertThat(received).containsExactly(NODE.toString(), "again " + NODE);
    }

    @Test
    void onlyNodesRelayAndOnlyThePlainFramesOfNodes() {
        Bytes inner = frame(NODE, Priority.DATA, 1);
        deliverFrom(
                carrying(inner, CLIENT, 1),
                carrying(frame(CLIENT, Priority.DATA, 2), RELAY, 1),
                carrying(carrying(inner, NODE, 2), RELAY, 2));
        assertThat(received)
                .containsExactly(
                        CLIENT.toString(),
                        "a relayed frame from or to a client",
                        "a relayed frame inside another");
    }

    @Test
    void aRelayedFrameKeepsItsBytes() {
        assertThat(new RelayedFrame(NODE, 2, Bytes.utf8("x")).toEnvelope().body().toArray())
                .containsExactly(0, 0, 0, 0, 0, 0, 0, 7, 2, 120);
    }

    private static final class LastHop implements IncomingFrames.LinkListener {
        @Override
        public void arrivedDirectly(Frame.Header header) {}

        @Override
        public void reportReceived(NodeId from, Bytes body) {}

        @Override
        public Optional<Bytes> takeOrPassOn(Frame.Header carrier, RelayedFrame relayed) {
            return Optional.of(relayed.frame());
        }
    }
}
