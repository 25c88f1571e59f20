package io.capstan.sql.differential;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/// Sends statements to PostgreSQL or a node. A JDBC driver would rewrite the statements, and hide
/// type modifiers and command tags.
final class PostgresConnection implements Differences.Server, AutoCloseable {
    private static final int PROTOCOL_VERSION = 3 << 16;

    private final SocketChannel socket;
    private final DataInputStream in;

    PostgresConnection(Path socketFile, String database) throws IOException {
        this(UnixDomainSocketAddress.of(socketFile), database);
    }

    PostgresConnection(SocketAddress server, String database) throws IOException {
        socket = SocketChannel.open(server);
        in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(socket)));
        Bytes options = Bytes.utf8("user\0capstan\0database\0" + database + "\0\0");
        exchange(new WireWriter().i32(options.length() + 8).i32(PROTOCOL_VERSION).raw(options));
    }

    @Override
    public Answer run(String sql) throws IOException {
        var request = new WireWriter();
        add(request, 'Q', sql + "\0");
        return exchange(request);
    }

    /// Runs it as the unnamed statement of the extended protocol. The server infers the types of
    /// the parameters.
    Answer runUnnamed(String sql, List<String> parameters) throws IOException {
        var request = new WireWriter();
        add(request, 'P', "\0" + sql + "\0\0\0");
        var bind = new WireWriter().i32(0).u8(0).u8(parameters.size());
        for (String value : parameters) bind.i32(Bytes.utf8(value).length()).raw(Bytes.utf8(value));
        add(request, 'B', bind.u8(0).u8(0).take());
        add(request, 'D', "P\0");
        add(request, 'E', "\0".repeat(5));
        add(request, 'S', "");
        return exchange(request);
    }

    private static void add(WireWriter request, char type, String body) {
        add(request, type, Bytes.utf8(body));
    }

    private static void add(WireWriter request, char type, Bytes body) {
        request.u8(type).i32(body.length() + 4).raw(body);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private Answer exchange(WireWriter request) throws IOException {
        Channels.newOutputStream(socket).write(request.take().toArray());
        List<Answer.Column> columns = List.of();
        var rows = new ArrayList<List<String>>();
        Answer answer = new Answer.Success("", columns, rows);
        while (true) {
            int type = in.readByte();
            var body = new WireReader(Bytes.wrap(in.readNBytes(in.readInt() - 4)));
            switch (type) {
                case 'T' -> columns = list(body, PostgresConnection::column);
                case 'D' -> rows.add(list(body, PostgresConnection::value));
                case 'C' -> answer = new Answer.Success(text(body), columns, rows);
                case 'E' -> answer = failure(body);
                case 'Z' -> {
                    return answer;
                }
                default -> {}
            }
        }
    }

    private static <T> List<T> list(WireReader body, Function<WireReader, T> item) {
        var items = new ArrayList<T>();
        for (int left = body.u8() * 256 + body.u8(); left > 0; left--) items.add(item.apply(body));
        return items;
    }

    private static Answer.Column column(WireReader body) {
        String name = text(body);
        Bytes numbers = body.raw(18);
        return new Answer.Column(name, numbers.intAt(6), numbers.intAt(12));
    }

    private static String value(WireReader body) {
        int length = body.i32();
        return length < 0 ? Answer.NULL : body.raw(length).utf8();
    }

    private static Answer failure(WireReader body) {
        var fields = new TreeMap<Character, String>();
        for (int code = body.u8(); code != 0; code = body.u8()) fields.put((char) code, text(body));
        return new Answer.Failure(
                fields.getOrDefault('C', ""),
                Integer.parseInt(fields.getOrDefault('P', "0")),
                fields.getOrDefault('M', ""));
    }

    private static String text(WireReader body) {
        var bytes = new WireWriter();
        for (int next = body.u8(); next != 0; next = body.u8()) bytes.u8(next);
        return bytes.take().utf8();
    }
}
