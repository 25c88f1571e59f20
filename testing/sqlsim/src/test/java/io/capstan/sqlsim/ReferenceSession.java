package io.capstan.sqlsim;

import io.capstan.checker.io.PostgresServer;
import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A session of PostgreSQL that a test need not wait for. Its answers have the form of
/// [SentStatement#answer].
final class ReferenceSession {
    private static final int PROTOCOL_VERSION = 3 << 16;

    final String processId;
    private final SocketChannel socket;
    private final DataInputStream in;

    ReferenceSession(PostgresServer server) throws IOException {
        socket = server.connect();
        in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(socket)));
        Bytes options = Bytes.utf8("user\0capstan\0database\0postgres\0\0");
        exchange(new WireWriter().i32(options.length() + 8).i32(PROTOCOL_VERSION).raw(options));
        processId = run("select pg_backend_pid()").replaceAll("\\D", "");
    }

    String run(String sql) {
        Bytes text = Bytes.utf8(sql + "\0");
        try {
            return exchange(new WireWriter().u8('Q').i32(text.length() + 4).raw(text));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    CompletableFuture<String> send(String sql) {
        return CompletableFuture.supplyAsync(() -> run(sql), Thread::startVirtualThread);
    }

    private String exchange(WireWriter request) throws IOException {
        Channels.newOutputStream(socket).write(request.take().toArray());
        List<List<String>> rows = new ArrayList<>();
        String answer = "";
        while (true) {
            int type = in.readByte();
            Bytes body = Bytes.wrap(in.readNBytes(in.readInt() - 4));
            switch (type) {
                case 'D' -> rows.add(row(new WireReader(body)));
                case 'C' ->
                        answer =
                                rows.isEmpty()
                                        ? ("0 " + body.utf8()).replaceFirst("^.*?(\\d+)\\D*$", "$1")
                                        : rows.toString();
                case 'E' -> answer = body.utf8().replaceFirst("(?s)^.*?\0C(.{5}).*", "$1");
                case 'Z' -> {
                    return answer;
                }
                default -> {}
            }
        }
    }

    private static List<String> row(WireReader body) {
        List<String> values = new ArrayList<>();
        for (int left = body.u8() * 256 + body.u8(); left > 0; left--) {
            int length = body.i32();
            values.add(length < 0 ? "null" : body.raw(length).utf8());
        }
        return values;
    }
}
