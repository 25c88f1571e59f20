package io.capstan.verify.live.wire;

import io.capstan.client.net.Address;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/// The part of RESP 2 that runs one command at a time, on words without line breaks. It shares no
/// code with the gateway that it tests.
final class RespConnection implements AutoCloseable {
    /// A longer line is a failure.
    private static final int MAX_LINE_BYTES = 1 << 20;

    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private final InputStream in;

    RespConnection(Address node, Duration timeout) {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(new InetSocketAddress(node.host(), node.port()), socket.getSoTimeout());
            in = new BufferedInputStream(socket.getInputStream());
        } catch (IOException e) {
            close();
            throw new WireFailure(false, "cannot connect: " + e.getMessage());
        }
    }

    /// The reply as text, or the length of an array; empty for a null.
    Optional<String> call(String... words) {
        StringBuilder command = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words)
            command.append('$')
                    .append(word.getBytes(StandardCharsets.UTF_8).length)
                    .append("\r\n")
                    .append(word)
                    .append("\r\n");
        try {
            socket.getOutputStream().write(command.toString().getBytes(StandardCharsets.UTF_8));
            return reply(false);
        } catch (IOException e) {
            throw WireFailure.of(e);
        }
    }

    /// An error among the replies of `EXEC` says nothing about the other commands.
    private Optional<String> reply(boolean isElement) throws IOException {
        String line = line();
        if (line.isEmpty()) throw new IOException("an empty reply");
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+', ':' -> Optional.of(rest);
            case '-' -> throw new WireFailure(isElement || rest.startsWith("UNKNOWN"), rest);
            case '$' -> rest.equals("-1") ? Optional.empty() : Optional.of(line());
            case '*' -> {
                int length = Integer.parseInt(rest);
                for (int i = 0; i < length; i++) {
                    var _ = reply(true);
                }
                yield length < 0 ? Optional.empty() : Optional.of(rest);
            }
            default -> throw new IOException("the reply " + line);
        };
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) throw new EOFException("the node has closed the connection");
            if (line.length() == MAX_LINE_BYTES) throw new IOException("a line without an end");
            if (next != '\r') line.append((char) next);
        }
        return line.toString();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException broken) {
            // The node has closed it.
        }
    }
}
