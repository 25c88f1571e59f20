package io.capstan.server.postgres;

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

/// Listens for PostgreSQL clients. One thread accepts connections and watches their deadlines.
public final class PostgresPort implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final ServerSocket listener;
    private final InetSocketAddress address;
    private final PostgresConnections connections;
    private final Thread acceptor;
    private boolean acceptFails;

    /// Starts to listen. Throws a [PortFailure] if an address that was asked for cannot be bound.
    public static PostgresPort open(
            PostgresSettings settings,
            SessionFactory sessions,
            RefusalListener refusals,
            Optional<NodeSecurity> security) {
        var port =
                new PostgresPort(
                        listen(settings),
                        new PostgresConnections(settings, sessions, refusals, security));
        port.acceptor.start();
        return port;
    }

    private PostgresPort(ServerSocket listener, PostgresConnections connections) {
        this.listener = listener;
        this.connections = connections;
        address = (InetSocketAddress) listener.getLocalSocketAddress();
        acceptor = Thread.ofPlatform().name("capstan-sql").daemon().unstarted(this::run);
    }

    private static ServerSocket listen(PostgresSettings settings) {
        try {
            return bind(settings.listen());
        } catch (PortFailure taken) {
            if (!settings.isDefaultAddress()) throw taken;
            ServerSocket other = bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            warn(
                    taken.getMessage()
                            + "; using loopback port "
                            + other.getLocalPort()
                            + " instead. Choose an address with --sql");
            return other;
        }
    }

    private static ServerSocket bind(InetSocketAddress at) {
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
                    "cannot listen for SQL on "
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
        while (!listener.isClosed()) {
            acceptOne();
            connections.checkDeadlines();
        }
    }

    private void acceptOne() {
        try {
            listener.setSoTimeout(connections.count() == 0 ? 0 : (int) CHECK_INTERVAL.toMillis());
            serve(listener.accept());
            acceptFails = false;
        } catch (SocketTimeoutException _) {
            // It is time to check the deadlines.
        } catch (IOException e) {
            if (listener.isClosed()) return;
            if (!acceptFails) warn("cannot accept SQL connections: " + e.getMessage());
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

    private static void warn(String message) {
        System.getLogger("capstan.sql").log(System.Logger.Level.WARNING, message);
    }

    /// Stops listening and ends all sessions with 57P01. Their transactions are rolled back.
    @Override
    public void close() {
        if (listener.isClosed()) return;
        try {
            listener.close();
            acceptor.join();
        } catch (IOException e) {
            warn("cannot close the SQL port: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        connections.closeAll();
    }
}
