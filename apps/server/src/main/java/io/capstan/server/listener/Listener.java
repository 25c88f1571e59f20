package io.capstan.server.listener;

import io.capstan.server.port.PortFailure;
import io.capstan.server.port.network.RefusalListener;
import io.capstan.server.security.NodeSecurity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Listens for the clients of one [ClientProtocol]. One thread accepts connections and watches
/// their deadlines.
public final class Listener implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final ClientProtocol protocol;
    private final ServerSocket serverSocket;
    private final InetSocketAddress address;
    private final OpenConnections connections;
    private final Thread acceptor;
    private boolean acceptFails;

    /// Starts to listen. Throws a [PortFailure] if an address that was asked for cannot be bound.
    public static Listener open(
            ListenerSettings settings,
            ClientProtocol protocol,
            RefusalListener refusals,
            Optional<NodeSecurity> security) {
        var port =
                new Listener(
                        protocol,
                        listen(settings, protocol),
                        new OpenConnections(settings, protocol, refusals, security));
        port.acceptor.start();
        return port;
    }

    private Listener(
            ClientProtocol protocol, ServerSocket serverSocket, OpenConnections connections) {
        this.protocol = protocol;
        this.serverSocket = serverSocket;
        this.connections = connections;
        address = (InetSocketAddress) serverSocket.getLocalSocketAddress();
        acceptor =
                Thread.ofPlatform()
                        .name("capstan-" + protocol.portName())
                        .daemon()
                        .unstarted(this::run);
    }

    private static ServerSocket listen(ListenerSettings settings, ClientProtocol protocol) {
        try {
            return bind(settings.listen(), protocol);
        } catch (PortFailure taken) {
            if (!settings.isDefaultAddress()) throw taken;
            ServerSocket other =
                    bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), protocol);
            warn(
                    protocol,
                    taken.getMessage()
                            + "; using loopback port "
                            + other.getLocalPort()
                            + " instead. Choose an address with --"
                            + protocol.portName());
            return other;
        }
    }

    private static ServerSocket bind(InetSocketAddress at, ClientProtocol protocol) {
        try {
            ServerSocketChannel channel = ServerSocketChannel.open();
            try {
                return channel.setOption(StandardSocketOptions.SO_REUSEADDR, true)
                        .bind(at, BACKLOG)
                        .socket();
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        } catch (IOException e) {
            throw new PortFailure(
                    "cannot listen for "
                            + protocol.displayName()
                            + " on "
                            + at.getHostString()
                            + ":"
                            + at.getPort()
                            + ": "
                            + e.getMessage(),
                    e);
        }
    }

    public InetSocketAddress address() {
        return address;
    }

    /// The number of open connections.
    public int connections() {
        return connections.count();
    }

    private void run() {
        while (!serverSocket.isClosed()) {
            acceptOne();
            connections.checkDeadlines();
        }
    }

    private void acceptOne() {
        try {
            serverSocket.setSoTimeout(
                    connections.count() == 0 ? 0 : (int) CHECK_INTERVAL.toMillis());
            serve(serverSocket.accept());
            acceptFails = false;
        } catch (SocketTimeoutException _) {
            // It is time to check the deadlines.
        } catch (IOException e) {
            if (serverSocket.isClosed()) return;
            if (!acceptFails)
                warn(
                        protocol,
                        "cannot accept "
                                + protocol.displayName()
                                + " connections: "
                                + e.getMessage());
            acceptFails = true;
            // Without free descriptors, every attempt would fail at once.
            LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
        }
    }

    private void serve(Socket socket) throws IOException {
        try {
            connections.add(socket.getChannel());
        } catch (IOException _) {
            socket.close();
        }
    }

    private static void warn(ClientProtocol protocol, String message) {
        System.getLogger("capstan." + protocol.portName())
                .log(System.Logger.Level.WARNING, message);
    }

    /// Stops listening and ends all sessions. Their transactions are rolled back.
    @Override
    public void close() {
        if (serverSocket.isClosed()) return;
        try {
            serverSocket.close();
            acceptor.join();
        } catch (IOException e) {
            warn(
                    protocol,
                    "cannot close the " + protocol.displayName() + " port: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        connections.closeAll();
    }
}
