package io.capstan.sqlsim;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A PostgreSQL 15 of the test's own, with sessions that the test need not wait for. It listens
/// only on a socket file in a temporary folder.
final class ReferencePostgres implements AutoCloseable {
    private static final Path PROGRAMS =
            Path.of(System.getProperty("capstan.postgres.bin", "/usr/lib/postgresql/15/bin"));
    private static final int PROTOCOL_VERSION = 3 << 16;

    /// PostgreSQL refuses to run as root, which then runs it as `nobody`.
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private static final int NOBODY = 65_534;

    /// Its answers have the form of [SentStatement#answer].
    static final class Session {
        final String processId;
        private final SocketChannel socket;
        private final DataInputStream in;

        private Session(Path socketFile) throws IOException {
            socket = SocketChannel.open(UnixDomainSocketAddress.of(socketFile));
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
                                            ? ("0 " + body.utf8())
                                                    .replaceFirst("^.*?(\\d+)\\D*$", "$1")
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

    private final Path folder;
    private final Process server;
    private final List<Session> sessions = new ArrayList<>();

    /// It finds no deadlock by itself, so that the test can choose the victim.
    ReferencePostgres() throws IOException, InterruptedException {
        // The JVM's temporary folder may be private to root.
        folder =
                Files.createTempDirectory(
                        Path.of(IS_ROOT ? "/tmp" : System.getProperty("java.io.tmpdir")),
                        "capstan-postgres");
        if (IS_ROOT) Files.setAttribute(folder, "unix:uid", NOBODY);
        if (start("initdb", "-Ddata", "-Ucapstan", "-Atrust", "--no-sync", "--locale=C").waitFor()
                != 0) throw new IOException(log());
        server =
                start(
                        "postgres",
                        "-Ddata",
                        "-p5432",
                        "-k" + folder,
                        "--listen_addresses=",
                        "--fsync=off",
                        "--jit=off",
                        "--autovacuum=off",
                        "--log_min_messages=log",
                        "--deadlock_timeout=1h",
                        "--statement_timeout=60s");
        while (!log().contains("ready to accept connections"))
            if (server.waitFor(20, TimeUnit.MILLISECONDS)) throw new IOException(log());
    }

    static boolean isInstalled() {
        return Files.isExecutable(PROGRAMS.resolve("postgres"));
    }

    Session connect() throws IOException {
        sessions.add(new Session(folder.resolve(".s.PGSQL.5432")));
        return sessions.getLast();
    }

    @Override
    public void close() throws IOException {
        for (Session session : sessions) session.socket.close();
        server.destroy();
        server.onExit().join();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList().reversed()) Files.delete(file);
        }
    }

    private Process start(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (IS_ROOT)
            command.addAll(
                    List.of(
                            "setpriv",
                            "--reuid=" + NOBODY,
                            "--regid=" + NOBODY,
                            "--clear-groups",
                            "--pdeathsig=INT"));
        command.add(PROGRAMS.resolve(program).toString());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    private String log() throws IOException {
        return Files.readString(folder.resolve("log"));
    }
}
