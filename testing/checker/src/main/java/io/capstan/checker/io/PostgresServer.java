package io.capstan.checker.io;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A PostgreSQL 15 with which a test compares its results, in a temporary folder. It listens only
/// on a socket file there.
public final class PostgresServer implements AutoCloseable {
    public static final Path PROGRAMS =
            Path.of(System.getProperty("capstan.postgres.bin", "/usr/lib/postgresql/15/bin"));

    private static final int PATIENCE_SECONDS = 60;
    private static final int POLL_MILLIS = 20;

    /// PostgreSQL refuses to run as root, which then runs it as `nobody`.
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private static final int NOBODY = 65_534;

    private final Path folder;
    private final Process process;
    private final List<SocketChannel> connections = new ArrayList<>();

    /// Returns when it accepts connections. A setting has the form `--name=value`.
    public PostgresServer(String... settings) throws IOException, InterruptedException {
        // The JVM's temporary folder may be private to root.
        Path parent = Path.of(IS_ROOT ? "/tmp" : System.getProperty("java.io.tmpdir"));
        folder = Files.createTempDirectory(parent, "capstan-postgres");
        if (IS_ROOT) Files.setAttribute(folder, "unix:uid", NOBODY);
        Process initdb =
                start(
                        "initdb",
                        "-Ddata",
                        "-Ucapstan",
                        "-Atrust",
                        "-EUTF8",
                        "--no-sync",
                        "--locale=C",
                        "--lc-ctype=C.UTF-8");
        if (initdb.waitFor() != 0) throw failure();
        var arguments =
                new ArrayList<>(
                        List.of(
                                "-Ddata",
                                "-p5432",
                                "-k" + folder,
                                "--listen_addresses=",
                                "--fsync=off",
                                "--jit=off",
                                "--autovacuum=off",
                                "--timezone=UTC",
                                "--log_min_messages=log",
                                "--log_min_error_statement=panic",
                                "--statement_timeout=10s"));
        arguments.addAll(List.of(settings));
        process = start("postgres", arguments.toArray(String[]::new));
        awaitStart();
    }

    public static boolean isInstalled() {
        return Files.isExecutable(PROGRAMS.resolve("postgres"));
    }

    public SocketChannel connect() throws IOException {
        connections.add(SocketChannel.open(UnixDomainSocketAddress.of(socketFile())));
        return connections.getLast();
    }

    /// For connections that the caller closes before the server.
    public Path socketFile() {
        return folder.resolve(".s.PGSQL.5432");
    }

    private void awaitStart() throws IOException, InterruptedException {
        for (int waited = 0; waited < PATIENCE_SECONDS * 1000; waited += POLL_MILLIS) {
            if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) break;
            if (log().contains("ready to accept connections")) return;
        }
        throw failure();
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel connection : connections) connection.close();
        process.destroy();
        process.onExit().completeOnTimeout(process, PATIENCE_SECONDS, TimeUnit.SECONDS).join();
        process.destroyForcibly().onExit().join();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList().reversed()) Files.delete(file);
        }
    }

    private Process start(String program, String... arguments) throws IOException {
        var command = new ArrayList<String>();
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

    private IOException failure() throws IOException {
        return new IOException("PostgreSQL did not start:\n" + log());
    }
}
