package io.capstan.verify.fuzz;

import io.capstan.client.net.Address;
import io.capstan.core.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;

/// A connection to a node under test. It reads at most [#MAX_RECEIVED_BYTES] bytes of the response,
/// within a given time. It is no failure if the node closes or resets the connection.
final class FuzzConnection implements AutoCloseable {
    static final int MAX_RECEIVED_BYTES = 64 << 10;
    private static final int CONNECT_MILLIS = 5_000;

    private final Socket socket = new Socket();

    FuzzConnection(Address node) throws IOException {
        socket.connect(new InetSocketAddress(node.host(), node.port()), CONNECT_MILLIS);
    }

    /// Returns false if the node accepts no more bytes.
    boolean send(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            return true;
        } catch (IOException ended) {
            return false;
        }
    }

    boolean send(Bytes bytes) {
        return send(bytes.toArray());
    }

    boolean send(String text) {
        return send(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    /// Reads until the connection ends, or until nothing has arrived for this time.
    String receive(int millis) {
        StringBuilder heard = new StringBuilder();
        byte[] some = new byte[8 << 10];
        try {
            socket.setSoTimeout(Math.max(1, millis));
            for (int read = 0; read >= 0 && heard.length() < MAX_RECEIVED_BYTES; ) {
                heard.append(new String(some, 0, read, StandardCharsets.ISO_8859_1));
                read = socket.getInputStream().read(some);
            }
        } catch (SocketTimeoutException nothingMore) {
            return heard.toString();
        } catch (IOException ended) {
            return heard.toString();
        }
        return heard.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
