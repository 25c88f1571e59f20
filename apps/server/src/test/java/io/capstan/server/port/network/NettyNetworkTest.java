package io.capstan.server.port.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.wire.ConnectionFrames;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.NodeIdentity;
import io.capstan.server.port.PortFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NettyNetworkTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId CLIENT = NodeId.client(9);
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(HERE, 0);

    private final Transport transport = new Transport();
    private final EventLoops loops = transport.loops("test", 1);
    private final NettyNetwork one =
            new NettyNetwork(loops, ConnectionLimits.DEFAULT, new RecordedRefusals());
    private final NettyNetwork two =
            new NettyNetwork(loops, ConnectionLimits.DEFAULT, new RecordedRefusals());

    @AfterEach
    void closeAll() {
        one.close();
        two.close();
        loops.close();
        transport.close();
    }

    /// Records received frames, and can report that it is full.
    private static final class RecordingInbox implements FrameInbox {
        final BlockingQueue<Bytes> frames = new LinkedBlockingQueue<>();
        volatile boolean full;

        @Override
        public boolean received(NodeId from, Bytes frame) {
            frames.add(frame);
            return !full;
        }

        @Override
        public boolean hasRoom() {
            return !full;
        }

        Bytes next() throws InterruptedException {
            Bytes next = frames.poll(20, TimeUnit.SECONDS);
            return next == null ? Bytes.EMPTY : next;
        }
    }

    private RecordingInbox listenAtTwo() {
        RecordingInbox kept = new RecordingInbox();
        one.setAddress(N2, new InetSocketAddress(HERE, two.listen(ANY_PORT, kept)));
        return kept;
    }

    private static int portOf(NettyNetwork network, RecordingInbox kept) {
        return network.listen(ANY_PORT, kept);
    }

    @Test
    void framesOfAPriorityArriveWholeAndInOrder() throws InterruptedException {
        RecordingInbox kept = listenAtTwo();
        for (int i = 0; i < 100; i++) one.send(N2, Priority.DATA, TestFrames.frame(N1, i * 1000));
        for (int i = 0; i < 100; i++)
            assertThat(kept.next()).isEqualTo(TestFrames.frame(N1, i * 1000));
    }

    @Test
    void aPeerThatStartsLaterIsReached() throws Exception {
        RecordingInbox kept = new RecordingInbox();
        int port;
        try (var probe = new ServerSocket(0, 1, HERE)) {
            port = probe.getLocalPort();
        }
        one.setAddress(N2, new InetSocketAddress(HERE, port));
        one.send(N2, Priority.DATA, TestFrames.frame(N1, 1));
        two.listen(new InetSocketAddress(HERE, port), kept);
        Bytes arrived = Bytes.EMPTY;
        for (int i = 0; i < 200 && arrived.isEmpty(); i++) {
            one.send(N2, Priority.DATA, TestFrames.frame(N1, 2));
            Bytes next = kept.frames.poll(50, TimeUnit.MILLISECONDS);
            if (next != null) arrived = next;
        }
        assertThat(FrameCodec.sender(arrived)).isEqualTo(N1);
    }

    /// As after a partition that dropped packets: the old connection looks well at this end.
    @Test
    void aConnectionThatIsGivenUpIsResetAndReplaced() throws IOException {
        try (var peer = new ServerSocket(0, 8, HERE)) {
            peer.setSoTimeout(30_000);
            one.setAddress(N2, new InetSocketAddress(HERE, peer.getLocalPort()));
            Bytes frame = TestFrames.frame(N1, 1);
            one.send(N2, Priority.DATA, frame);
            try (Socket first = peer.accept()) {
                assertThat(first.getInputStream().readNBytes(frame.length()))
                        .isEqualTo(frame.toArray());
                one.reconnect(N2, Priority.DATA);
                assertThatThrownBy(first.getInputStream()::read)
                        .isInstanceOf(SocketException.class);
            }
            one.send(N2, Priority.DATA, frame);
            try (Socket second = peer.accept()) {
                assertThat(second.getInputStream().readNBytes(frame.length()))
                        .isEqualTo(frame.toArray());
            }
        }
    }

    @Test
    void thePartOfAFrameThatHasArrivedIsKnown() throws IOException, InterruptedException {
        RecordingInbox kept = new RecordingInbox();
        int port = two.listen(new InetSocketAddress(HERE, 0), kept);
        try (var peer = new Socket(HERE, port)) {
            peer.getOutputStream().write(TestFrames.frame(N1, 1).toArray());
            peer.getOutputStream().write(TestFrames.frame(N1, 9_000).toArray(), 0, 500);
            for (int i = 0; i < 1_000 && two.partialFrameBytes(N1, Priority.DATA) == 0; i++) {
                var _ = kept.frames.poll(10, TimeUnit.MILLISECONDS);
            }
            assertThat(two.partialFrameBytes(N1, Priority.DATA)).isEqualTo(500);
            assertThat(two.partialFrameBytes(N1, Priority.LIVENESS)).isZero();
        }
    }

    @Test
    void framesOverTheBoundAreDroppedForASlowPeer() throws IOException {
        try (var deaf = new ServerSocket(0, 1, HERE)) {
            one.setAddress(N2, new InetSocketAddress(HERE, deaf.getLocalPort()));
            for (int i = 0; i < 200; i++)
                one.send(N2, Priority.BULK, TestFrames.frame(N1, 1 << 20));
            assertThat(one.dropped()).isPositive();
        }
    }

    @Test
    void aFrameToAnUnknownNodeIsDroppedAndCounted() {
        one.send(N2, Priority.DATA, TestFrames.frame(N1, 1));
        one.send(CLIENT, Priority.DATA, TestFrames.frame(N1, 1));
        assertThat(one.dropped()).isEqualTo(2);
    }

    @Test
    void aClientIsAnsweredOverItsOwnConnection() throws Exception {
        RecordingInbox kept = new RecordingInbox();
        try (Socket client = new Socket(HERE, portOf(two, kept))) {
            client.getOutputStream().write(TestFrames.frame(CLIENT, 5).toArray());
            assertThat(FrameCodec.sender(kept.next())).isEqualTo(CLIENT);
            Bytes answer = TestFrames.frame(N2, 7);
            two.send(CLIENT, Priority.DATA, answer);
            assertThat(client.getInputStream().readNBytes(answer.length()))
                    .isEqualTo(answer.toArray());
        }
    }

    @Test
    void aClientWithTwoConnectionsIsAnsweredOverTheOneItUsedLast() throws Exception {
        RecordingInbox kept = new RecordingInbox();
        int port = portOf(two, kept);
        Bytes answer = TestFrames.frame(N2, 7);
        try (Socket first = new Socket(HERE, port);
                Socket second = new Socket(HERE, port)) {
            for (Socket client : List.of(first, second, first)) {
                client.setSoTimeout(20_000);
                client.getOutputStream().write(TestFrames.frame(CLIENT, 5).toArray());
                assertThat(FrameCodec.sender(kept.next())).isEqualTo(CLIENT);
                two.send(CLIENT, Priority.DATA, answer);
                assertThat(client.getInputStream().readNBytes(answer.length()))
                        .isEqualTo(answer.toArray());
            }
        }
    }

    @Test
    void aNodeConfirmsOnlyItsOwnIdentity() throws IOException {
        int port = portOf(two, new RecordingInbox());
        var own = new NodeIdentity(new ClusterId(3), N2);
        assertThat(refusalOf(port, own)).isEqualTo(ErrorCode.NOT_READY);

        two.setIdentity(own);
        for (var other :
                List.of(
                        new NodeIdentity(own.cluster(), N1),
                        new NodeIdentity(new ClusterId(4), N2)))
            assertThat(refusalOf(port, other)).isEqualTo(ErrorCode.NOT_OF_THIS_CLUSTER);
        Bytes confirmation = ConnectionFrames.identityConfirmation(own);
        try (Socket client = askFor(port, own)) {
            assertThat(client.getInputStream().readNBytes(confirmation.length()))
                    .isEqualTo(confirmation.toArray());
        }
    }

    private static Socket askFor(int port, NodeIdentity expected) throws IOException {
        Socket client = new Socket(HERE, port);
        client.setSoTimeout(20_000);
        client.getOutputStream().write(ConnectionFrames.identityQuestion(expected).toArray());
        return client;
    }

    private static ErrorCode refusalOf(int port, NodeIdentity expected) throws IOException {
        try (Socket client = askFor(port, expected)) {
            Bytes answer = Bytes.wrap(client.getInputStream().readAllBytes());
            return ConnectionFrames.refusalIn(answer).orElseThrow().code();
        }
    }

    @Test
    void garbageClosesOnlyItsConnection() throws Exception {
        RecordingInbox kept = new RecordingInbox();
        int port = portOf(two, kept);
        for (byte[] garbage : garbage()) {
            try (Socket socket = new Socket(HERE, port)) {
                socket.setSoTimeout(20_000);
                OutputStream out = socket.getOutputStream();
                out.write(garbage);
                out.flush();
                assertThat(endOf(socket)).isTrue();
            }
        }
        kept.frames.clear();
        one.setAddress(N2, new InetSocketAddress(HERE, port));
        one.send(N2, Priority.DATA, TestFrames.frame(N1, 1));
        assertThat(kept.next()).isEqualTo(TestFrames.frame(N1, 1));
    }

    private static boolean endOf(Socket socket) {
        try {
            return socket.getInputStream().readAllBytes().length < 1_000;
        } catch (IOException reset) {
            return true;
        }
    }

    private static List<byte[]> garbage() {
        byte[] otherVersion = TestFrames.frame(N1, 4).toArray();
        otherVersion[0] = 99;
        byte[] tooLong = TestFrames.frame(N1, 4).toArray();
        tooLong[FrameCodec.LENGTH_AT] = 0x7f;
        byte[] negative = TestFrames.frame(N1, 4).toArray();
        negative[FrameCodec.LENGTH_AT] = (byte) 0xff;
        byte[] nobody = TestFrames.frame(NodeId.NONE, 4).toArray();
        byte[] twoSenders = TestFrames.frame(N1, 4).concat(TestFrames.frame(N2, 4)).toArray();
        return List.of(
                Bytes.utf8("GET / HTTP/1.1\r\nHost: somewhere\r\n\r\n").toArray(),
                otherVersion,
                tooLong,
                negative,
                nobody,
                twoSenders);
    }

    @Test
    void aFullInboxPausesItsSenders() throws InterruptedException {
        RecordingInbox kept = listenAtTwo();
        kept.full = true;
        for (int i = 0; i < 32; i++) one.send(N2, Priority.DATA, TestFrames.frame(N1, 900_000));
        int early = 0;
        while (kept.frames.poll(300, TimeUnit.MILLISECONDS) != null) early++;
        assertThat(early).isBetween(1, 16);
        kept.full = false;
        two.resumeReading();
        for (int i = early; i < 32; i++) assertThat(FrameCodec.sender(kept.next())).isEqualTo(N1);
    }

    @Test
    void aPortInUseIsReported() {
        int port = portOf(two, new RecordingInbox());
        assertThatThrownBy(
                        () -> one.listen(new InetSocketAddress(HERE, port), new RecordingInbox()))
                .isInstanceOf(PortFailure.class)
                .hasMessageContaining(":" + port);
    }
}
