package io.capstan.server.gateway;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.port.HostPort;
import io.capstan.server.http.HttpContext;
import io.capstan.server.http.HttpSession;
import io.capstan.server.listener.ClientProtocol;
import io.capstan.server.listener.OpenConnections;
import io.capstan.server.listener.SocketConnection;
import io.capstan.server.port.network.RefusalReason;
import io.capstan.server.security.NodeSecurity;
import io.capstan.serving.Gateway;
import io.capstan.serving.access.InsecureClient;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.cluster.Backpressure;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.serving.http.HttpExchange;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.GatewaySession;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The port of one gateway. It decides whether a client is served, and hands it to the gateway.
final class GatewayPort implements ClientProtocol {
    private static final long FIRST_BYTES_TIMEOUT_MILLIS = 30_000;

    private final GatewayKind kind;
    private final GatewayLoop loop;
    private final Optional<NodeSecurity> security;
    private final Duration patience;
    private final Backpressure backpressure;
    private final Supplier<Optional<String>> notReady;
    private @Nullable Gateway gateway;

    GatewayPort(
            GatewayKind kind,
            GatewayLoop loop,
            Optional<NodeSecurity> security,
            Duration patience,
            Backpressure backpressure,
            Supplier<Optional<String>> notReady) {
        this.kind = kind;
        this.loop = loop;
        this.security = security;
        this.patience = patience;
        this.backpressure = backpressure;
        this.notReady = notReady;
    }

    void start(Gateway made) {
        made.start();
        gateway = made;
    }

    void stop() {
        if (gateway != null) gateway.stop();
    }

    static String print(InetSocketAddress at) {
        return HostPort.parse(at.getAddress().getHostAddress() + ":" + at.getPort()).toString();
    }

    GatewayLoop loop() {
        return loop;
    }

    @Override
    public String portName() {
        return kind.word();
    }

    @Override
    public String displayName() {
        return kind.displayName();
    }

    @Override
    public String tlsRemedy() {
        return "connect with TLS 1.3, and trust the cluster's ca.crt";
    }

    @Override
    public Bytes harmlessMessage() {
        return Bytes.EMPTY;
    }

    @Override
    public GatewaySession open(SocketConnection socket, OpenConnections connections) {
        socket.batchWrites();
        socket.acceptTls(kind.isOverHttp() ? List.of("h2", "http/1.1") : List.of());
        Visit visit = new Visit(socket, connections);
        if (kind.isOverHttp())
            return new HttpSession(
                    new HttpContext(
                            socket,
                            visit.client,
                            visit::handle,
                            patience,
                            backpressure,
                            visit::report));
        socket.setDeadline(FIRST_BYTES_TIMEOUT_MILLIS);
        return visit;
    }

    private record Refusal(RefusalReason reason, String words) {}

    /// One connection. As a session it waits for the first bytes, which follow the TLS handshake.
    private final class Visit implements GatewaySession {
        private final SocketConnection socket;
        private final OpenConnections connections;
        private final RemoteClient client;
        private @Nullable GatewaySession session;
        private boolean isAccepted;

        Visit(SocketConnection socket, OpenConnections connections) {
            this.socket = socket;
            this.connections = connections;
            client =
                    security.isPresent()
                            ? new SecureClient(
                                    GatewayPort.this,
                                    socket,
                                    security.get().logins(),
                                    this::admitUser)
                            : new InsecureClient(
                                    loop,
                                    socket.peer().getAddress().getHostAddress(),
                                    socket.clientPort(),
                                    print(socket.localAddress()));
        }

        private void admitUser() {
            if (!connections.admit(socket)) socket.refuse(RefusalReason.CROWDED, crowded());
        }

        private String crowded() {
            return "too many clients: this port accepts "
                    + connections.maxSessions()
                    + "; use another node, or raise gateway.max_connections";
        }

        void report(RefusalReason why, String words) {
            connections.report(socket, why, words);
        }

        private @Nullable Refusal refusal() {
            if (isAccepted) return null;
            Refusal refusal = null;
            Optional<String> pause = connections.pause();
            if (security.isPresent() && socket.tlsSession().isEmpty())
                refusal =
                        new Refusal(
                                RefusalReason.TLS,
                                "this cluster refuses unencrypted connections; " + tlsRemedy());
            else if (pause.isPresent()) refusal = new Refusal(RefusalReason.STARTING, pause.get());
            else if (gateway == null)
                refusal =
                        new Refusal(
                                RefusalReason.STARTING,
                                notReady.get().orElse("the gateway is starting; retry"));
            else if (security.isEmpty() && !connections.admit(socket))
                refusal = new Refusal(RefusalReason.CROWDED, crowded());
            isAccepted = refusal == null;
            if (refusal != null) report(refusal.reason(), refusal.words());
            return refusal;
        }

        void handle(HttpExchange exchange) {
            Refusal refusal = refusal();
            if (refusal != null)
                Refusals.answer(exchange, refusal.reason() != RefusalReason.TLS, refusal.words());
            else if (gateway instanceof Gateway.OverHttp served) served.handle(exchange);
        }

        @Override
        public void advance() {
            if (session == null) begin();
            if (session != null) session.advance();
        }

        private void begin() {
            if (!socket.hasInput()) {
                if (socket.isOverdue()) report(RefusalReason.SILENT, "the client sent no request");
                if (socket.isOverdue() || socket.isCancelled() || socket.endReason() != null)
                    socket.close();
                return;
            }
            socket.setDeadline(ClientConnection.NO_DEADLINE);
            Refusal refusal = refusal();
            if (refusal != null) GatewayCode.of(kind).refusal().accept(socket, refusal.words());
            else if (gateway instanceof Gateway.OverTcp served)
                session = served.open(socket, client);
        }
    }
}
