package io.capstan.acceptance.process;

import io.capstan.verify.live.host.Host;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import javax.net.SocketFactory;

/// Lets the JDBC driver connect from a [Host]. The driver creates this factory by its name, on the
/// thread that connects.
public final class HostSockets extends SocketFactory {
    private static final ScopedValue<Host> HOST = ScopedValue.newInstance();

    private final Host host = HOST.get();

    static Connection connect(Host from, String url) throws SQLException {
        return ScopedValue.where(HOST, from)
                .call(() ->
                        DriverManager.getConnection(
                                url + "&socketFactory=" + HostSockets.class.getName()));
    }

    @Override
    public Socket createSocket() {
        return host.newSocket();
    }

    @Override
    public Socket createSocket(InetAddress address, int port) throws IOException {
        Socket socket = createSocket();
        socket.connect(new InetSocketAddress(address, port));
        return socket;
    }

    @Override
    public Socket createSocket(String address, int port) throws IOException {
        return createSocket(InetAddress.ofLiteral(address), port);
    }

    @Override
    public Socket createSocket(String address, int port, InetAddress local, int localPort) {
        throw new UnsupportedOperationException("the host chooses the local address");
    }

    @Override
    public Socket createSocket(InetAddress address, int port, InetAddress local, int localPort) {
        return createSocket(address.getHostAddress(), port, local, localPort);
    }
}
