package io.capstan.verify.live.wire;

import io.capstan.client.net.Address;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The part of Cassandra's native protocol 4 that runs one statement at a time. It shares no code
/// with the gateway that it tests.
public final class CqlConnection implements AutoCloseable {
    private static final byte VERSION = 4;
    private static final byte ERROR = 0;
    private static final byte STARTUP = 1;
    private static final byte QUERY = 7;
    private static final int HEADER_BYTES = 9;
    private static final int HAS_WARNINGS = 8;
    private static final int ROWS = 2;
    private static final int ONE_TABLE = 1;

    /// A longer answer is a failure.
    private static final int MAX_BODY_BYTES = 1 << 20;

    /// By their codes.
    private static final List<String> LEVELS =
            List.of(
                    "ANY",
                    "ONE",
                    "TWO",
                    "THREE",
                    "QUORUM",
                    "ALL",
                    "LOCAL_QUORUM",
                    "EACH_QUORUM",
                    "SERIAL");

    /// `ServerError` and `WriteTimeout`.
    private static final List<Integer> UNKNOWN_OUTCOMES = List.of(0, 0x1100);

    private final Socket socket = new Socket(Proxy.NO_PROXY);

    public CqlConnection(Address node, Duration timeout) {
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(new InetSocketAddress(node.host(), node.port()), socket.getSoTimeout());
            exchange(STARTUP, startupOptions());
        } catch (IOException | WireFailure e) {
            close();
            throw new WireFailure(false, "cannot connect: " + e.getMessage());
        }
    }

    private static byte[] startupOptions() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(1);
        out.writeUTF("CQL_VERSION");
        out.writeUTF("3.0.0");
        return bytes.toByteArray();
    }

    /// The first value of the result, whose columns must have plain types; empty if it is null or
    /// missing.
    Optional<byte[]> query(String statement, String level) {
        return firstColumn(statement, level).stream().findFirst().flatMap(value -> value);
    }

    /// The first value of each row.
    public List<Optional<byte[]>> firstColumn(String statement, String level) {
        byte[] text = statement.getBytes(StandardCharsets.UTF_8);
        ByteBuffer body =
                ByteBuffer.allocate(Integer.BYTES + text.length + Short.BYTES + 1)
                        .putInt(text.length)
                        .put(text)
                        .putShort((short) LEVELS.indexOf(level));
        try {
            DataInputStream result = exchange(QUERY, body.array());
            if (result.readInt() != ROWS) return List.of();
            int columns = skipColumns(result);
            List<Optional<byte[]>> values = new ArrayList<>();
            for (int rows = result.readInt(); rows > 0; rows--) {
                values.add(readValue(result));
                for (int i = 1; i < columns; i++) readValue(result);
            }
            return values;
        } catch (IOException e) {
            throw WireFailure.of(e);
        }
    }

    private static Optional<byte[]> readValue(DataInputStream result) throws IOException {
        int length = result.readInt();
        return length < 0 ? Optional.empty() : Optional.of(result.readNBytes(length));
    }

    /// Returns their number.
    private static int skipColumns(DataInputStream result) throws IOException {
        boolean oneTable = (result.readInt() & ONE_TABLE) != 0;
        int columns = result.readInt();
        for (int i = 0; i < columns; i++) {
            skipTexts(result, oneTable && i > 0 ? 1 : 3); // keyspace, table, column
            result.skipNBytes(Short.BYTES);
        }
        return columns;
    }

    private static void skipTexts(DataInputStream in, int count) throws IOException {
        for (int i = 0; i < count; i++) in.skipNBytes(in.readUnsignedShort());
    }

    private DataInputStream exchange(byte opcode, byte[] body) throws IOException {
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(HEADER_BYTES + body.length)
                                .put(new byte[] {VERSION, 0, 0, 0, opcode})
                                .putInt(body.length)
                                .put(body)
                                .array());
        ByteBuffer header = ByteBuffer.wrap(read(HEADER_BYTES));
        DataInputStream answer =
                new DataInputStream(new ByteArrayInputStream(read(header.getInt(5))));
        if ((header.get(1) & HAS_WARNINGS) != 0) skipTexts(answer, answer.readUnsignedShort());
        if (header.get(4) == ERROR)
            throw new WireFailure(UNKNOWN_OUTCOMES.contains(answer.readInt()), answer.readUTF());
        return answer;
    }

    private byte[] read(int length) throws IOException {
        if (length < 0 || length > MAX_BODY_BYTES)
            throw new IOException("a frame of " + length + " bytes");
        byte[] bytes = new byte[length];
        new DataInputStream(socket.getInputStream()).readFully(bytes);
        return bytes;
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
