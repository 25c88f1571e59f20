package io.capstan.cli.migrate;

import io.capstan.client.net.Address;
import io.capstan.core.Bytes;
import io.capstan.zookeeper.migrate.MigrationFailure;
import io.capstan.zookeeper.migrate.SourceTree;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// A connection to one server of a ZooKeeper ensemble.
final class ZooKeeperSocket implements SourceTree.Connection, AutoCloseable {
    private static final int CONNECT_MILLIS = 5_000;
    private static final int ANSWER_MILLIS = 60_000;

    /// A longer answer fails the migration. The first bytes of TLS or of a text seem longer.
    private static final int MAX_FRAME_BYTES = 128 << 20;

    private final Address address;
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;

    private ZooKeeperSocket(Address address, Optional<SSLContext> tls) throws IOException {
        this.address = address;
        socket = tls.isPresent() ? tls.get().getSocketFactory().createSocket() : new Socket();
        try {
            socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS);
            socket.setSoTimeout(ANSWER_MILLIS);
            socket.setTcpNoDelay(true);
            if (socket instanceof SSLSocket secure) {
                SSLParameters parameters = secure.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                secure.setSSLParameters(parameters);
                secure.startHandshake();
            }
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            out = new BufferedOutputStream(socket.getOutputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// Takes the first server that accepts.
    static ZooKeeperSocket open(List<Address> servers, Optional<SSLContext> tls) {
        List<String> problems = new ArrayList<>();
        for (Address address : servers)
            try {
                return new ZooKeeperSocket(address, tls);
            } catch (IOException e) {
                problems.add(address + " (" + e.getMessage() + ")");
            }
        throw new MigrationFailure("cannot connect to " + String.join(", ", problems));
    }

    @Override
    public void send(Bytes frame) {
        try {
            out.write(frame.toArray());
        } catch (IOException e) {
            throw broken(e);
        }
    }

    @Override
    public Bytes receive() {
        try {
            out.flush();
            int length = in.readInt();
            if (length < 0 || length > MAX_FRAME_BYTES)
                throw new IOException("it sends no frame of ZooKeeper");
            byte[] frame = new byte[length];
            in.readFully(frame);
            return Bytes.wrap(frame);
        } catch (IOException e) {
            throw broken(e);
        }
    }

    private MigrationFailure broken(IOException cause) {
        return new MigrationFailure(
                "no answer from "
                        + address
                        + " ("
                        + Objects.requireNonNullElse(
                                cause.getMessage(), "it has closed the connection")
                        + "); check that it serves ZooKeeper's clients, and whether it needs TLS, and migrate again");
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // Nothing depends on it any more.
        }
    }
}
