package io.capstan.server.port.network;

import static io.capstan.server.port.network.ListeningSocket.ACCEPTS_PER_TURN;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Connections that arrive at the native port while the node's only loop is busy.
@Tag("slow")
class AcceptQueueTest implements FrameInbox {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    private final Transport transport = new Transport();
    private final EventLoops loops = transport.loops("test", 1);
    private final NettyNetwork network =
            new NettyNetwork(loops, ConnectionLimits.DEFAULT, new RecordedRefusals());
    private final CompletableFuture<Integer> openAtFirstFrame = new CompletableFuture<>();
    private final CompletableFuture<Boolean> turnEnded = new CompletableFuture<>();
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void closeAll() throws IOException {
        turnEnded.complete(true);
        for (Socket socket : sockets) socket.close();
        network.close();
        loops.close();
        transport.close();
    }

    @Override
    public boolean received(NodeId from, Bytes frame) {
        openAtFirstFrame.complete(network.connections());
        return true;
    }

    @Override
    public boolean hasRoom() {
        return true;
    }

    private void beginLongTurn() {
        var begun = new CompletableFuture<Boolean>();
        loops.hostLoop()
                .execute(() -> {
                    begun.complete(true);
                    turnEnded.join();
                });
        begun.join();
    }

    @Test
    void severalAreAcceptedInOneTurn() throws IOException {
        int port = network.listen(new InetSocketAddress(HERE, 0), this);
        beginLongTurn();
        for (int i = 0; i < ACCEPTS_PER_TURN; i++) sockets.add(new Socket(HERE, port));
        sockets.getFirst()
                .getOutputStream()
                .write(TestFrames.frame(NodeId.client(9), 10).toArray());
        turnEnded.complete(true);
        assertThat(openAtFirstFrame)
                .succeedsWithin(Duration.ofSeconds(20))
                .isEqualTo(ACCEPTS_PER_TURN);
    }
}
