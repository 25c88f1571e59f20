package io.capstan.redis.compare;

import io.capstan.redis.resp.Texts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;

/// Sends generated commands to servers on this machine, whose database 0 it empties.
///
/// - `record ADDRESS FILE` writes the outcomes that [RecordedAnswersTest] expects.
/// - `compare REFERENCE ADDRESS SEED COUNT` prints the differences, and fails if there is one.
public final class Comparison {
    static final long RECORDED_SEED = 1;
    static final int RECORDED_COMMANDS = 20_000;

    /// After a difference the servers may hold other values, so later ones say little.
    private static final int MAX_REPORTED = Integer.getInteger("capstan.compare.reported", 20);

    private static final int MAX_QUOTED_CHARS = 200;

    private Comparison() {}

    public static void main(String[] arguments) throws IOException {
        if (arguments.length == 3 && arguments[0].equals("record")) {
            record(arguments[1], Path.of(arguments[2]));
        } else if (arguments.length == 5 && arguments[0].equals("compare")) {
            List<List<String>> commands =
                    Generator.commands(
                            Long.parseLong(arguments[3]), Integer.parseInt(arguments[4]));
            List<String> differences =
                    differences(commands, run(arguments[1], commands), run(arguments[2], commands));
            differences.forEach(System.out::println);
            if (!differences.isEmpty()) System.exit(1);
        } else {
            System.err.println("usage: record ADDRESS FILE | compare REFERENCE ADDRESS SEED COUNT");
            System.exit(2);
        }
    }

    /// The first line tells which commands the outcomes belong to.
    private static void record(String address, Path file) throws IOException {
        List<List<String>> commands = Generator.commands(RECORDED_SEED, RECORDED_COMMANDS);
        String text = commands.hashCode() + "\n" + String.join("\n", run(address, commands));
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(Texts.bytes(text).toArray());
        }
    }

    private static List<String> run(String address, List<List<String>> commands)
            throws IOException {
        try (RemoteServer server = new RemoteServer(address)) {
            return run(server, commands);
        }
    }

    static List<String> run(Server server, List<List<String>> commands) {
        return commands.stream().map(new Observer(server)::observe).toList();
    }

    static List<String> differences(
            List<List<String>> commands, List<String> expected, List<String> actual) {
        return IntStream.range(0, commands.size())
                .filter(i -> !expected.get(i).equals(actual.get(i)))
                .limit(MAX_REPORTED)
                .mapToObj(i ->
                        "%d: %s%n  expected %s%n  but got  %s%n"
                                .formatted(
                                        i, quoted(commands.get(i)), expected.get(i), actual.get(i)))
                .toList();
    }

    private static String quoted(List<String> words) {
        String text = String.join(" ", words.stream().map(w -> w.isEmpty() ? "\"\"" : w).toList());
        return text.substring(0, Math.min(text.length(), MAX_QUOTED_CHARS));
    }
}
