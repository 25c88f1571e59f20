package io.capstan.server.port.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.wire.FrameCodec;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the native port with clients that violate the protocol or the limits.
@Tag("slow")
class ConnectionLimitsTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final NodeId NODE = new NodeId(1);
    private static final NodeId CLIENT = NodeId.client(9);
    private static final Duration SHORT = Duration.ofMillis(300);

    private final Transport transport = new Transport();
    private final EventLoops loops = transport.loops("test", 3);
    private final RecordedRefusals refused = new RecordedRefusals();
    private final BlockingQueue<NodeId> heard = new LinkedBlockingQueue<>();
    private final List<Socket> sockets = new ArrayList<>();
    private NettyNetwork network = new NettyNetwork(loops, ConnectionLimits.DEFAULT, refused);

    @AfterEach
    void closeAll() throws IOException {
        for (Socket socket : sockets) socket.close();
        network.close();
        loops.close();
        transport.close();
    }

    private int listen(ConnectionLimits bounds) {
        network = new NettyNetwork(loops, bounds, refused);
        return network.listen(
                new InetSocketAddress(HERE, 0),
                new FrameInbox() {
                    @Override
                    public boolean received(NodeId from, Bytes frame) {
                        heard.add(from);
                        return true;
                    }

                    @Override
                    public boolean hasRoom() {
                        return true;
                    }
                });
    }

    private Socket connect(int port) throws IOException {
        Socket socket = new Socket(HERE, port);
        socket.setSoTimeout(20_000);
        sockets.add(socket);
        return socket;
    }

    private Socket send(int port, byte[] bytes) throws IOException {
        Socket socket = connect(port);
        socket.getOutputStream().write(bytes);
        return socket;
    }

    /// The refusal that the node sends before it closes the connection.
    private static Refusal lastRefusal(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] head = in.readNBytes(6);
        byte[] frame = new byte[Bytes.wrap(head).intAt(FrameCodec.LENGTH_AT)];
        System.arraycopy(head, 0, frame, 0, head.length);
        in.readFully(frame, head.length, frame.length - head.length);
        Optional<Refusal> word = FrameDecoder.refusalNotice(Bytes.wrap(frame));
        assertThat(in.read()).as("the end of the connection").isEqualTo(-1);
        return word.orElseThrow();
    }

    private static byte[] frameWith(int at, int value) {
        byte[] bytes = TestFrames.frame(CLIENT, 10).toArray();
        bytes[at] = (byte) value;
        return bytes;
    }

    private NodeId nextSender() throws InterruptedException {
        NodeId next = heard.poll(20, TimeUnit.SECONDS);
        return next == null ? NodeId.NONE : next;
    }

    private static void until(BooleanSupplier holds) {
        long end = System.nanoTime() + 20_000_000_000L;
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() > end) throw new AssertionError("never came true");
            LockSupport.parkNanos(5_000_000L);
        }
    }

    @Test
    void aVersionMismatchNamesBothVersions() throws Exception {
        Refusal word = lastRefusal(send(listen(ConnectionLimits.DEFAULT), frameWith(0, 9)));
        assertThat(word.code()).isEqualTo(ErrorCode.INCOMPATIBLE_VERSION);
        assertThat(word.message()).contains("version 9", "version " + FrameCodec.VERSION);
        assertThat(refused.next()).isEqualTo("version");
    }

    @Test
    void anOversizeFrameIsRefusedByItsHeader() throws Exception {
        int port = listen(ConnectionLimits.DEFAULT);
        for (int first : List.of(0x7f, 0xff, 0x01)) {
            Refusal word = lastRefusal(send(port, frameWith(FrameCodec.LENGTH_AT, first)));
            assertThat(word.code()).isEqualTo(ErrorCode.VALUE_TOO_LARGE);
            assertThat(word.message()).contains("the limit is " + FrameCodec.MAX_FRAME_BYTES);
            assertThat(refused.next()).isEqualTo("oversize");
        }
    }

    @Test
    void aFrameShorterThanItsHeaderIsMalformed() throws Exception {
        byte[] tiny = TestFrames.frame(CLIENT, 10).toArray();
        tiny[FrameCodec.LENGTH_AT + 2] = 0;
        tiny[FrameCodec.LENGTH_AT + 3] = 3;
        assertThat(lastRefusal(send(listen(ConnectionLimits.DEFAULT), tiny)).code())
                .isEqualTo(ErrorCode.MALFORMED);
        assertThat(refused.next()).isEqualTo("malformed");
    }

    @Test
    void garbageAfterAFrameIsRefusedAndTheFrameAccepted() throws Exception {
        byte[] both =
                TestFrames.frame(CLIENT, 10).concat(Bytes.utf8("and now for nothing")).toArray();
        Refusal word = lastRefusal(send(listen(ConnectionLimits.DEFAULT), both));
        assertThat(word.code()).isEqualTo(ErrorCode.INCOMPATIBLE_VERSION);
        assertThat(nextSender()).isEqualTo(CLIENT);
    }

    @Test
    void aSilentConnectionTimesOut() throws Exception {
        Socket silent = connect(listen(withTimeouts(ConnectionLimits.DEFAULT, SHORT)));
        assertThat(lastRefusal(silent).message()).contains("no complete frame within 300 ms");
        assertThat(refused.next()).isEqualTo("silent");
    }

    @Test
    void aTruncatedFrameTimesOut() throws Exception {
        int port = listen(withTimeouts(ConnectionLimits.DEFAULT, SHORT));
        byte[] one = TestFrames.frame(CLIENT, 10).toArray();
        byte[] truncated = TestFrames.frame(CLIENT, 10).slice(0, 30).toArray();
        Socket half = send(port, Bytes.wrap(one).concat(Bytes.wrap(truncated)).toArray());
        assertThat(nextSender()).isEqualTo(CLIENT);
        assertThat(lastRefusal(half).message()).contains("incomplete after 300 ms");
        assertThat(refused.next()).isEqualTo("slow");
    }

    @Test
    void aHalfClosedConnectionIsClosed() throws Exception {
        Socket half =
                send(
                        listen(ConnectionLimits.DEFAULT),
                        TestFrames.frame(CLIENT, 10).slice(0, 30).toArray());
        until(() -> network.connections() == 1);
        half.shutdownOutput();
        until(() -> network.connections() == 0);
    }

    @Test
    void aboveTheSilentLimitTheNewestIdleConnectionIsRefused() throws Exception {
        int port = listen(withUnidentified(ConnectionLimits.DEFAULT, 3));
        Socket oldest = connect(port);
        Socket second = connect(port);
        Socket newestIdle = connect(port);
        until(() -> network.connections() == 3);
        LockSupport.parkNanos(ConnectionLimits.MIN_IDLE.toNanos() + 100_000_000L);
        Socket served = send(port, TestFrames.frame(CLIENT, 10).toArray());
        assertThat(nextSender()).isEqualTo(CLIENT);
        Refusal word = lastRefusal(newestIdle);
        assertThat(word.code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(word.message()).contains("3 silent connections");
        assertThat(List.of(oldest, second, served)).noneMatch(Socket::isClosed);
        assertThat(refused.next()).isEqualTo("crowded");
    }

    @Test
    void duringAFloodOfSilentConnectionsASpeakingClientIsServed() throws Exception {
        int port = listen(withUnidentified(ConnectionLimits.DEFAULT, 5));
        for (int i = 0; i < 50; i++) {
            Socket _ = connect(port);
        }
        Socket _ = send(port, TestFrames.frame(CLIENT, 10).toArray());
        assertThat(nextSender()).isEqualTo(CLIENT);
        assertThat(lastRefusal(sockets.getFirst()).message()).contains("5 silent connections");
    }

    @Test
    void aFloodDoesNotPushOutAFirstFrameThatIsArriving() throws Exception {
        int port = listen(withUnidentified(ConnectionLimits.DEFAULT, 5));
        byte[] frame = TestFrames.frame(CLIENT, 1_000).toArray();
        Socket sender = send(port, Arrays.copyOf(frame, 500));
        until(() -> network.partialFrameBytes() > 0);
        for (int i = 0; i < 5; i++) {
            Socket _ = connect(port);
        }
        assertThat(refused.next()).isEqualTo("crowded");
        sender.getOutputStream().write(frame, 500, frame.length - 500);
        assertThat(nextSender()).isEqualTo(CLIENT);
    }

    @Test
    void clientsCannotCrowdOutPeers() throws Exception {
        int port = listen(withExternal(ConnectionLimits.DEFAULT, 2));
        network.setAddress(NODE, new InetSocketAddress(HERE, 1));
        for (int i = 1; i <= 2; i++) {
            Socket _ = send(port, TestFrames.frame(NodeId.client(i), 10).toArray());
            assertThat(nextSender()).isEqualTo(NodeId.client(i));
        }
        Socket third = send(port, TestFrames.frame(NodeId.client(3), 10).toArray());
        assertThat(lastRefusal(third).message()).contains("2 clients are connected");
        Socket _ = send(port, TestFrames.frame(NODE, 10).toArray());
        assertThat(nextSender()).isEqualTo(NODE);
    }

    @Test
    void onePeerCannotUseAllConnections() throws Exception {
        int port = listen(ConnectionLimits.DEFAULT);
        network.setAddress(NODE, new InetSocketAddress(HERE, 1));
        Socket first = send(port, TestFrames.frame(NODE, 10).toArray());
        for (int i = 0; i < InboundConnections.MAX_PER_PEER; i++) {
            assertThat(nextSender()).isEqualTo(NODE);
            Socket _ = send(port, TestFrames.frame(NODE, 10).toArray());
        }
        assertThat(nextSender()).isEqualTo(NODE);
        assertThat(first.getInputStream().read()).isEqualTo(-1);
        until(() -> network.connections() == InboundConnections.MAX_PER_PEER);
    }

    @Test
    void partialFrameBytesAreBoundedInTotal() throws Exception {
        int port = listen(withBytes(ConnectionLimits.DEFAULT, 3 << 20, 1 << 20, 1 << 20));
        byte[] most = TestFrames.frame(CLIENT, 2 << 20).slice(0, 2 << 20).toArray();
        Socket first = send(port, most);
        until(() -> network.partialFrameBytes() >= (2 << 20));
        Socket _ = send(port, most);
        Refusal word = lastRefusal(first);
        assertThat(word.message()).contains((3 << 20) + " bytes", "the oldest");
        assertThat(refused.next()).isEqualTo("unfinished");
        assertThat(network.partialFrameBytes()).isLessThanOrEqualTo(3 << 20);
    }

    @Test
    void aClientThatNeverReadsIsPausedAndThenClosed() throws Exception {
        ConnectionLimits small = withTimeouts(ConnectionLimits.DEFAULT, Duration.ofSeconds(2));
        Socket deaf =
                send(
                        listen(withBytes(small, 1 << 20, 1 << 20, 64 << 20)),
                        TestFrames.frame(CLIENT, 1).toArray());
        assertThat(nextSender()).isEqualTo(CLIENT);
        Bytes answer = TestFrames.frame(NODE, 500_000);
        until(() -> {
            network.send(CLIENT, Priority.DATA, answer);
            return network.dropped() > 200;
        });
        deaf.getOutputStream().write(TestFrames.frame(CLIENT, 1).toArray());
        assertThat(heard.poll(300, TimeUnit.MILLISECONDS))
                .as("a frame of one that is deaf")
                .isNull();
        assertThat(refused.next()).isEqualTo("deaf");
        until(() -> network.connections() == 0);
        assertThat(network.answerBytes()).isZero();
    }

    @Test
    void readingClientsAreServedWhileOthersStall() throws Exception {
        int port = listen(withBytes(ConnectionLimits.DEFAULT, 1 << 20, 4 << 20, 6 << 20));
        Bytes answer = TestFrames.frame(NODE, 500_000);
        for (int i = 1; i <= 3; i++) {
            Socket _ = send(port, TestFrames.frame(NodeId.client(i), 1).toArray());
            assertThat(nextSender()).isEqualTo(NodeId.client(i));
        }
        Socket reads = send(port, TestFrames.frame(CLIENT, 1).toArray());
        assertThat(nextSender()).isEqualTo(CLIENT);
        until(() -> {
            for (int i = 1; i <= 3; i++) network.send(NodeId.client(i), Priority.DATA, answer);
            return refused.count() > 0;
        });
        assertThat(refused.next()).isEqualTo("deaf");
        assertThat(network.answerBytes()).isLessThanOrEqualTo(6 << 20);
        until(() -> network.answerBytes() < (5 << 20));
        network.send(CLIENT, Priority.DATA, answer);
        assertThat(reads.getInputStream().readNBytes(answer.length())).isEqualTo(answer.toArray());
    }

    @Test
    void aRefusedFrameIsAnsweredWithTheReason() throws Exception {
        Socket client =
                send(listen(ConnectionLimits.DEFAULT), TestFrames.frame(CLIENT, 1).toArray());
        assertThat(nextSender()).isEqualTo(CLIENT);
        for (int i = 0; i <= InboundConnection.MAX_REFUSED_FRAMES; i++)
            network.reportRefusedFrame(CLIENT, "its checksum does not match");
        DataInputStream in = new DataInputStream(client.getInputStream());
        String told = new String(in.readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        assertThat(told).contains("its checksum does not match", "100 frames were refused");
        assertThat(refused.next()).isEqualTo("malformed");
    }

    @Test
    void aRefusedNodeIsNotified() throws Exception {
        int port = listen(ConnectionLimits.DEFAULT);
        RecordedRefusals told = new RecordedRefusals();
        try (NettyNetwork other = new NettyNetwork(loops, ConnectionLimits.DEFAULT, told)) {
            other.setAddress(NODE, new InetSocketAddress(HERE, port));
            Bytes ofAnotherVersion = Bytes.wrap(frameWith(0, 9));
            other.send(NODE, Priority.DATA, ofAnotherVersion);
            assertThat(told.next()).contains("by peer", "version 9");
        }
    }

    private static ConnectionLimits withUnidentified(ConnectionLimits limits, int connections) {
        return new ConnectionLimits(
                connections,
                limits.external(),
                limits.firstFrameTimeout(),
                limits.frameTimeout(),
                limits.unreadAnswerTimeout(),
                limits.partialFrameBytes(),
                limits.answerBytes(),
                limits.totalAnswerBytes(),
                limits.checkInterval());
    }

    private static ConnectionLimits withExternal(ConnectionLimits limits, int connections) {
        return new ConnectionLimits(
                limits.unidentified(),
                connections,
                limits.firstFrameTimeout(),
                limits.frameTimeout(),
                limits.unreadAnswerTimeout(),
                limits.partialFrameBytes(),
                limits.answerBytes(),
                limits.totalAnswerBytes(),
                limits.checkInterval());
    }

    /// The same limits with all timeouts set to `patience`, checked ten times as often.
    private static ConnectionLimits withTimeouts(ConnectionLimits limits, Duration patience) {
        return new ConnectionLimits(
                limits.unidentified(),
                limits.external(),
                patience,
                patience,
                patience,
                limits.partialFrameBytes(),
                limits.answerBytes(),
                limits.totalAnswerBytes(),
                patience.dividedBy(10));
    }

    private static ConnectionLimits withBytes(
            ConnectionLimits limits, long unfinished, int answers, long allAnswers) {
        return new ConnectionLimits(
                limits.unidentified(),
                limits.external(),
                limits.firstFrameTimeout(),
                limits.frameTimeout(),
                limits.unreadAnswerTimeout(),
                unfinished,
                answers,
                allAnswers,
                limits.checkInterval());
    }
}
