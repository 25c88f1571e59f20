package io.capstan.server.security;

import io.capstan.client.net.security.SessionSecret;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.wire.ConnectionFrames;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.server.port.network.ConnectionRefused;
import io.capstan.server.port.network.PortSecurity;
import io.capstan.server.port.network.RefusalReason;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/// Guards one accepted connection of the native port.
///
/// Invariant: unless the other side has a node's certificate, the node gets nothing from it before
/// its login, and afterwards only requests of the session that has logged in, its key, and
/// questions for rosters. [RequestRules] decides about all three.
final class NativeGuard implements PortSecurity.FrameGuard {
    private sealed interface State {}

    private record Connected() implements State {}

    private record Challenged(ScramExchange exchange, SessionSecret secret) implements State {}

    private record OfNode() implements State {}

    private record OfClient(String user, NodeId endpoint) implements State {}

    private final Channel channel;
    private final NodeSecurity security;
    private State state = new Connected();

    NativeGuard(Channel channel, NodeSecurity security) {
        this.channel = channel;
        this.security = security;
    }

    @Override
    public boolean admits(Bytes frame) {
        return switch (state) {
            case OfNode _ -> true;
            case OfClient client -> {
                requireOwnRequests(client, FrameCodec.decode(frame));
                yield true;
            }
            case Challenged(ScramExchange exchange, SessionSecret secret) -> {
                String last =
                        security.logins().finishScram(exchange, loginMessage(peer(), frame).utf8());
                state = loggedIn(exchange.caller(), secret, last);
                yield false;
            }
            case Connected _ -> {
                Peer peer = peer();
                state =
                        peer.isNode() && ConnectionFrames.loginIn(frame).isEmpty()
                                ? new OfNode()
                                : startLogin(peer, new WireReader(loginMessage(peer, frame)));
                yield state instanceof OfNode;
            }
        };
    }

    private Peer peer() {
        Optional<SSLSession> session = NodeTls.session(channel);
        // Programs without TLS cannot decode the error code that follows.
        if (session.isEmpty())
            send(
                    ConnectionFrames.refusal(
                            ErrorCode.INCOMPATIBLE_VERSION,
                            "this cluster requires TLS; use a Capstan that has --certs"));
        return Peer.of(
                "native",
                channel.remoteAddress(),
                session,
                "name the folder with its ca.crt in --certs, or give the Java client credentials");
    }

    private static Bytes loginMessage(Peer peer, Bytes frame) {
        return ConnectionFrames.loginIn(frame)
                .orElseThrow(
                        () -> notANode(peer.certifiedName().orElse("a peer without certificate")));
    }

    private State startLogin(Peer peer, WireReader message) {
        var secret = new SessionSecret(Bytes.wrap(message.raw(SessionSecret.BYTES).toArray()));
        if (peer.isNode()) return loggedIn(peer.as(message.text()), secret, "");
        if (message.remaining() == 0)
            return loggedIn(security.logins().byCertificate(peer), secret, "");
        ScramExchange exchange =
                security.logins().startScram(peer, message.text(), true, message.text());
        send(ConnectionFrames.login(Bytes.utf8(exchange.serverFirst())));
        return new Challenged(exchange, secret);
    }

    private State loggedIn(Caller caller, SessionSecret secret, String lastMessage) {
        security.access().register(caller, secret, channel);
        send(ConnectionFrames.login(Bytes.utf8(lastMessage)));
        return new OfClient(caller.user(), secret.endpoint());
    }

    private static void requireOwnRequests(OfClient client, Frame frame) {
        if (!frame.header().from().equals(client.endpoint())) throw notANode(client.user());
        for (Envelope envelope : frame.envelopes())
            if (envelope.kind() != Envelope.REQUEST
                    && envelope.kind() != Envelope.SESSION_KEY
                    && envelope.kind() != Envelope.ROSTER) throw notANode(client.user());
    }

    private static ConnectionRefused notANode(String who) {
        return new ConnectionRefused(
                RefusalReason.LOGIN,
                who
                        + " is not a node, and may only log in and send its own requests; a node"
                        + " needs a certificate from: capstan cert create-node");
    }

    private void send(Bytes frame) {
        var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(frame.toArray()));
    }
}
