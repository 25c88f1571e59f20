package io.capstan.server.gateway;

import io.capstan.client.Promise;
import io.capstan.server.listener.SocketConnection;
import io.capstan.server.port.network.ConnectionRefused;
import io.capstan.server.security.Caller;
import io.capstan.server.security.Logins;
import io.capstan.server.security.Peer;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.session.User;
import java.util.Optional;

/// A client of a secure node. Its connection counts as a session once it has proved to be a user;
/// until then it gives way to newer connections.
final class SecureClient implements RemoteClient {
    private final GatewayPort port;
    private final SocketConnection socket;
    private final Logins logins;
    private final Runnable admit;
    private Optional<User> certified = Optional.empty();
    private boolean hasReadCertificate;
    private boolean isAdmitted;

    SecureClient(GatewayPort port, SocketConnection socket, Logins logins, Runnable admit) {
        this.port = port;
        this.socket = socket;
        this.logins = logins;
        this.admit = admit;
    }

    @Override
    public String address() {
        return socket.peer().getAddress().getHostAddress();
    }

    @Override
    public int port() {
        return socket.clientPort();
    }

    @Override
    public String localAddress() {
        return GatewayPort.print(socket.localAddress());
    }

    @Override
    public Optional<User> certifiedUser() {
        if (!hasReadCertificate) certified = readCertificate();
        hasReadCertificate = true;
        return certified;
    }

    @Override
    public Optional<String> certifiedSubject() {
        return certifiedUser().flatMap(_ -> peer().certifiedSubject());
    }

    private Optional<User> readCertificate() {
        try {
            Peer peer = peer();
            return peer.certifiedName().map(_ -> proved(logins.byCertificate(peer)));
        } catch (ConnectionRefused _) {
            return Optional.empty();
        }
    }

    @Override
    public Promise<User> logIn(String name, String password) {
        Peer peer = peer();
        return port.loop().offload(() -> logins.byPassword(peer, name, password)).map(this::proved);
    }

    private User proved(Caller caller) {
        proved();
        return logins.user(caller.user());
    }

    @Override
    public void proved() {
        if (!isAdmitted && socket.endReason() == null) admit.run();
        isAdmitted = true;
    }

    private Peer peer() {
        return Peer.of(port.portName(), socket.peer(), socket.tlsSession(), port.tlsRemedy());
    }
}
