package io.capstan.kafka.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// Records the answers of a server on loopback, or compares them with a recording, for
/// `scripts/live/kafka-compared.sh`: `record|compare FILE SEED PORT...`.
final class Comparison {
    static final int ROUNDS = 100;

    /// A round on loopback mostly waits for the server to settle.
    private static final int CONCURRENT_ROUNDS = 50;

    private Comparison() {}

    static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[1]);
        int seed = Integer.parseInt(arguments[2]);
        var server = new Loopback(Arrays.stream(arguments).skip(3).map(Integer::valueOf).toList());
        List<Transcript> rounds =
                IntStream.range(0, ROUNDS)
                        .boxed()
                        .gather(
                                Gatherers.mapConcurrent(
                                        CONCURRENT_ROUNDS,
                                        round -> new Round(server, seed * ROUNDS + round).run()))
                        .toList();
        if (arguments[0].equals("record")) {
            try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
                out.write(
                        rounds.stream()
                                .map(round -> String.join("\n", round.answers))
                                .collect(joining("\n\n"))
                                .getBytes(UTF_8));
            }
            return;
        }
        List<String> differences = differences(rounds, Files.newInputStream(file));
        differences.forEach(System.out::println);
        if (!differences.isEmpty()) throw new AssertionError(differences.size() + " rounds differ");
    }

    /// The first of each round. It closes the recording.
    static List<String> differences(List<Transcript> rounds, InputStream recording)
            throws IOException {
        String[] recorded;
        try (var in = new GZIPInputStream(recording)) {
            recorded = new String(in.readAllBytes(), UTF_8).split("\n\n", -1);
        }
        List<String> differences = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            List<String> theirs = recorded[round].lines().toList();
            Transcript ours = rounds.get(round);
            int at = 0;
            while (at < theirs.size() && theirs.get(at).equals(ours.answers.get(at))) at++;
            if (at < theirs.size())
                differences.add(
                        "round %d, call %d: %s%n  Kafka:   %s%n  Capstan: %s"
                                .formatted(
                                        round,
                                        at + 1,
                                        ours.calls.get(at).request(),
                                        theirs.get(at),
                                        ours.answers.get(at)));
        }
        return differences;
    }
}
