package io.capstan.server.postgres;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.StringJoiner;

/// Sends PostgreSQL's messages one by one, and shows the answers in short: `T D:1 C:SELECT 1 Z:I`.
final class RawClient implements AutoCloseable {
    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final WireWriter out = new WireWriter();
    private long key;

    RawClient(InetSocketAddress address) throws IOException {
        socket.connect(address);
        socket.setSoTimeout(30_000);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    static RawClient connect(InetSocketAddress address) throws IOException {
        RawClient client = new RawClient(address);
        assertThat(client.start()).endsWith("K Z:I");
        return client;
    }

    String start() throws IOException {
        Bytes parameters = Bytes.utf8("user\0capstan\0\0");
        out.i32(8 + parameters.length()).i32(3 << 16).raw(parameters);
        return readUntil('Z');
    }

    long key() {
        return key;
    }

    /// Returns when the node has handled the request.
    static void cancel(InetSocketAddress address, long key) throws IOException {
        try (RawClient other = new RawClient(address)) {
            other.out.i32(16).i32(80877102).i64(key);
            assertThat(other.readUntil('Z')).isEqualTo("closed");
        }
    }

    /// Each character stands for one byte.
    RawClient raw(String bytes) {
        out.raw(Bytes.wrap(bytes.getBytes(ISO_8859_1)));
        return this;
    }

    RawClient message(char type, String body) {
        out.u8(type).i32(4 + body.length());
        return raw(body);
    }

    RawClient parse(String name, String sql) {
        return message('P', name + "\0" + sql + "\0\0\0");
    }

    RawClient bind(String portal, String statement, String... values) {
        StringBuilder body =
                new StringBuilder(portal + "\0" + statement + "\0\0\0\0" + (char) values.length);
        for (String value : values)
            body.append("\0\0\0").append((char) value.length()).append(value);
        return message('B', body + "\0\0");
    }

    RawClient execute(String portal, int maxRows) {
        return message('E', portal + "\0\0\0\0" + (char) maxRows);
    }

    RawClient run(String sql) {
        return parse("", sql).bind("", "").message('D', "P\0").execute("", 0);
    }

    RawClient sendQuery(String sql) {
        return message('Q', sql + "\0");
    }

    String query(String sql) throws IOException {
        return sendQuery(sql).readUntil('Z');
    }

    String sync() throws IOException {
        return message('S', "").readUntil('Z');
    }

    void send() throws IOException {
        socket.getOutputStream().write(out.take().toArray());
    }

    /// Sends what was collected, and reads up to a message of this type or the connection's end.
    String readUntil(char last) throws IOException {
        send();
        StringJoiner answers = new StringJoiner(" ");
        for (int type = in.read(); type >= 0; type = in.read()) {
            Bytes body = Bytes.wrap(in.readNBytes(in.readInt() - 4));
            if (type == 'K') key = body.longAt(0);
            answers.add((char) type + content(type, body));
            if (type == last) return answers.toString();
        }
        return answers.add("closed").toString();
    }

    private static String content(int type, Bytes body) {
        return switch (type) {
            case 'C', 'Z', 'S', 'd' -> ":" + body.utf8().trim().replace('\0', '=');
            case 'E', 'N' -> ":" + body.utf8().split("\0", -1)[2].substring(1);
            case 'D' -> ":" + body.slice(6, body.length());
            case 't' -> ":" + body.intAt(2);
            default -> "";
        };
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
