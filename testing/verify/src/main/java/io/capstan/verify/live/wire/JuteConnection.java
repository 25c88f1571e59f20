package io.capstan.verify.live.wire;

import io.capstan.client.net.Address;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/// A session of ZooKeeper's protocol that runs one call at a time and is never resumed. It shares
/// no code with the gateway that it tests.
final class JuteConnection implements AutoCloseable {
    /// A longer frame is a failure.
    private static final int MAX_FRAME_BYTES = 1 << 20;

    /// It sends no pings, so this must outlast a client's pauses.
    private static final int SESSION_MILLIS = 120_000;

    private static final int CLOSE_SESSION = -11;
    private static final int ERROR_OFFSET = 12;

    record Reply(int error, ByteBuffer body) {}

    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private final DataInputStream in;
    private int lastXid;

    JuteConnection(Address node, Duration timeout) {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(new InetSocketAddress(node.host(), node.port()), socket.getSoTimeout());
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            send(List.of(0, 0L, SESSION_MILLIS, 0L, "", false));
            if (receive().getInt(Integer.BYTES) == 0)
                throw new IOException("the session has expired");
        } catch (IOException e) {
            close();
            throw new WireFailure(false, "cannot connect: " + e.getMessage());
        }
    }

    /// The fields are numbers, booleans, strings, and lists that stand for nested records.
    Reply call(int type, List<?> fields) {
        try {
            send(List.of(++lastXid, type, fields));
            ByteBuffer frame = receive();
            if (frame.getInt() != lastXid) throw new IOException("the answer to another call");
            return new Reply(frame.position(ERROR_OFFSET).getInt(), frame);
        } catch (IOException e) {
            throw WireFailure.of(e);
        }
    }

    private void send(List<?> fields) throws IOException {
        socket.getOutputStream().write(withLength(encode(fields)));
    }

    private static byte[] withLength(byte[] bytes) {
        return ByteBuffer.allocate(Integer.BYTES + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    private static byte[] encode(Object field) {
        return switch (field) {
            case Integer number -> ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
            case Long number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array();
            case Boolean flag -> new byte[] {(byte) (flag ? 1 : 0)};
            case String text -> withLength(text.getBytes(StandardCharsets.UTF_8));
            case List<?> fields -> {
                var out = new ByteArrayOutputStream();
                fields.forEach(each -> out.writeBytes(encode(each)));
                yield out.toByteArray();
            }
            default -> throw new IllegalArgumentException("no field of a record: " + field);
        };
    }

    private ByteBuffer receive() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > MAX_FRAME_BYTES)
            throw new IOException("a frame of " + length + " bytes");
        byte[] frame = new byte[length];
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    @Override
    public void close() {
        try (socket) {
            send(List.of(++lastXid, CLOSE_SESSION));
        } catch (IOException broken) {
            // The session will expire.
        }
    }
}
