package io.capstan.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.LinkChange;
import io.capstan.client.net.security.SessionSecret;
import io.capstan.core.Bytes;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.ConnectionFrames;
import io.capstan.core.wire.NodeIdentity;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A link is open only once the expected node has confirmed that it is at the learned address.
class LearnedAddressTest implements LinkConnections.Listener {
    private static final NodeIdentity EXPECTED = new NodeIdentity(new ClusterId(7), new NodeId(2));
    private static final Bytes QUESTION = ConnectionFrames.identityQuestion(EXPECTED);

    @SuppressWarnings("deprecation") // these tests also run with Netty 4.1
    private final EventLoopGroup group = new NioEventLoopGroup(1);

    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();

    @Override
    public void received(NodeId link, Bytes frame) {}

    @Override
    public void linkOpened(NodeId link) {
        opened.complete(true);
    }

    @Override
    public void linkFailed(NodeId link, boolean isLoginRefused) {
        opened.complete(false);
    }

    @AfterEach
    void endLoop() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private void open(String address) {
        Bootstrap common = new Bootstrap().group(group).channel(NioSocketChannel.class);
        var dialer = new NodeDialer(common, group.next(), SessionSecret.random(), Optional.empty());
        var links = new LinkConnections(dialer, this);
        group.execute(() -> links.apply(new LinkChange.Open(EXPECTED, address)));
    }

    private boolean opensAfter(Bytes answer) throws IOException {
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            open("127.0.0.1:" + node.getLocalPort());
            try (Socket client = node.accept()) {
                assertThat(client.getInputStream().readNBytes(QUESTION.length()))
                        .isEqualTo(QUESTION.toArray());
                assertThat(opened).isNotDone();
                client.getOutputStream().write(answer.toArray());
                if (opened.join()) return true;
                assertThat(client.getInputStream().readAllBytes()).isEmpty();
                return false;
            }
        }
    }

    @Test
    void theExpectedNodeIsAccepted() throws IOException {
        assertThat(opensAfter(ConnectionFrames.identityConfirmation(EXPECTED))).isTrue();
    }

    @Test
    void theSameNodeOfAnotherClusterIsNot() throws IOException {
        var other = new NodeIdentity(new ClusterId(8), EXPECTED.node());
        assertThat(opensAfter(ConnectionFrames.identityConfirmation(other))).isFalse();
    }

    @Test
    void anEchoIsNot() throws IOException {
        assertThat(opensAfter(QUESTION)).isFalse();
    }

    @Test
    void anotherProtocolIsNot() throws IOException {
        assertThat(opensAfter(Bytes.utf8("HTTP/1.1 400 Bad Request\r\n\r\n"))).isFalse();
    }

    @Test
    void aMalformedAddressFailsTheLink() {
        open("no port");
        assertThat(opened.join()).isFalse();
    }
}
