package io.capstan.zookeeper.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// Records the answers of a server on loopback, or compares them with a recording, for
/// `scripts/live/zookeeper-compared.sh`: `record|compare FILE SEED PORT...`.
final class Comparison {
    private static final int ROUNDS = 100;

    private Comparison() {}

    static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[1]);
        int seed = Integer.parseInt(arguments[2]);
        var turn = new AtomicInteger();
        Supplier<Round.Connection> server =
                () ->
                        connect(
                                Integer.parseInt(
                                        arguments[
                                                3
                                                        + turn.getAndIncrement()
                                                                % (arguments.length - 3)]));
        if (arguments[0].equals("record")) {
            try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
                for (int round = 0; round < ROUNDS; round++)
                    out.write(
                            (String.join(
                                                    "\n",
                                                    new Round(server, seed * ROUNDS + round)
                                                            .run()
                                                            .answers)
                                            + "\n\n")
                                    .getBytes(UTF_8));
            }
            return;
        }
        List<String> differences = differences(server, seed, Files.newInputStream(file));
        differences.forEach(System.out::println);
        if (!differences.isEmpty()) throw new AssertionError(differences.size() + " rounds differ");
    }

    /// The first of each round. It closes the recording.
    static List<String> differences(
            Supplier<Round.Connection> server, int seed, InputStream recording) throws IOException {
        String[] rounds;
        try (var in = new GZIPInputStream(recording)) {
            rounds = new String(in.readAllBytes(), UTF_8).split("\n\n", -1);
        }
        List<String> differences = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            List<String> theirs = rounds[round].lines().toList();
            Transcript ours = new Round(server, seed * ROUNDS + round).run();
            int at = 0;
            while (at < theirs.size() && theirs.get(at).equals(ours.answers.get(at))) at++;
            if (at < theirs.size())
                differences.add(
                        "call %d: %s%n  ZooKeeper: %s%n  Capstan:   %s"
                                .formatted(
                                        at + 1,
                                        ours.calls.get(at),
                                        theirs.get(at),
                                        ours.answers.get(at)));
        }
        return differences;
    }

    private static Round.Connection connect(int port) {
        try {
            var socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(30_000);
            return new OverSocket(socket);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record OverSocket(Socket socket) implements Round.Connection {
        @Override
        public void send(byte[] bytes) {
            try {
                socket.getOutputStream().write(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public byte[] receive(int count) {
            try {
                return socket.getInputStream().readNBytes(count);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
