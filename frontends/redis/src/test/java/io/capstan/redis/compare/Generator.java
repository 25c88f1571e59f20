package io.capstan.redis.compare;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Makes commands from the grammar in `commands.txt`. They depend on nothing but the seed.
///
/// A line `<name> = one | other` defines choices, `start ...` is a command that begins each phase,
/// and `3 ...` is a command with its weight. Some commands get a faulty word, but none with `3!`.
///
/// In a command, `a|b` is one of these words, `?( ... )` is optional, `+( ... )` comes one to three
/// times and `*( ... )` very often. `<3-9>` is a number, `<next>` a rising one, `<recent>` one of
/// the last of those, and `""` the empty word.
final class Generator {
    /// A phase begins with an empty database, and has one version of the protocol.
    private static final int PHASE_COMMANDS = 1000;

    private static final int FAULT_ONE_IN = 16;
    private static final Pattern REFERENCE = Pattern.compile("<([a-z0-9-]+)>");
    private static final Pattern RANGE = Pattern.compile("(\\d+)-(\\d+)");

    private record Template(String text, boolean mayBeFaulty) {}

    private final Map<String, List<String>> choices = new TreeMap<>();
    private final List<String> starts = new ArrayList<>();
    private final List<Template> templates = new ArrayList<>();
    private final Random random;
    private int serial = 100;

    private Generator(long seed) {
        random = new Random(seed);
        for (String line : grammar()) {
            String[] parts = line.split(" ", 2);
            if (line.startsWith("<"))
                choices.put(parts[0], List.of(parts[1].substring(2).split(" \\| ")));
            else if (parts[0].equals("start")) starts.add(parts[1]);
            else
                templates.addAll(
                        Collections.nCopies(
                                Integer.parseInt(parts[0].replace("!", "")),
                                new Template(parts[1], !parts[0].endsWith("!"))));
        }
    }

    private static List<String> grammar() {
        try (InputStream in = Generator.class.getResourceAsStream("commands.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<List<String>> commands(long seed, int count) {
        Generator generator = new Generator(seed);
        List<List<String>> commands = new ArrayList<>();
        for (int phase = 0; commands.size() < count; phase++) {
            commands.add(List.of("hello", phase % 2 == 0 ? "2" : "3"));
            commands.add(List.of("flushdb"));
            for (String start : generator.starts) commands.add(generator.words(start));
            while (commands.size() % PHASE_COMMANDS != 0) commands.add(generator.command());
        }
        return commands.subList(0, count);
    }

    /// No fault moves a word, or a number could become a short expiry or a long timeout.
    private List<String> command() {
        Template template = oneOf(templates);
        List<String> words = words(template.text);
        if (!template.mayBeFaulty || random.nextInt(FAULT_ONE_IN) != 0) return words;
        int at = 1 + random.nextInt(words.size());
        if (at == words.size()) words.add("wrong");
        else if (random.nextBoolean()) words.set(at, "wrong");
        else return words.subList(0, at);
        return words;
    }

    private List<String> words(String text) {
        List<String> words = new ArrayList<>();
        expand(List.of(text.split(" ")), words);
        return words;
    }

    private void expand(List<String> tokens, List<String> words) {
        for (int i = 0; i < tokens.size(); i++) {
            int end = groupEnd(tokens, i);
            if (end == i) expand(oneOf(List.of(tokens.get(i).split("\\|"))), words);
            else
                for (int left = repeats(tokens.get(i)); left > 0; left--)
                    expand(tokens.subList(i + 1, end), words);
            i = end;
        }
    }

    private static int groupEnd(List<String> tokens, int start) {
        int depth = 0;
        for (int i = start; ; i++) {
            if (List.of("?(", "+(", "*(").contains(tokens.get(i))) depth++;
            if (tokens.get(i).equals(")")) depth--;
            if (depth == 0) return i;
        }
    }

    private int repeats(String opening) {
        return switch (opening) {
            case "?(" -> random.nextInt(2);
            case "+(" -> 1 + random.nextInt(3);
            default -> 50 + random.nextInt(400);
        };
    }

    private void expand(String token, List<String> words) {
        if (choices.containsKey(token)) words.addAll(words(oneOf(choices.get(token))));
        else if (token.equals("\"\"")) words.add("");
        else
            words.add(
                    REFERENCE
                            .matcher(token.replace('~', ' '))
                            .replaceAll(found -> Matcher.quoteReplacement(part(found.group(1)))));
    }

    private String part(String name) {
        if (name.equals("next")) return Integer.toString(++serial);
        if (name.equals("recent")) return Integer.toString(serial - random.nextInt(12));
        Matcher range = RANGE.matcher(name);
        if (!range.matches())
            return words(oneOf(Objects.requireNonNull(choices.get("<" + name + ">"), name)))
                    .getFirst();
        int least = Integer.parseInt(range.group(1));
        return Integer.toString(
                least + random.nextInt(Integer.parseInt(range.group(2)) - least + 1));
    }

    private <T> T oneOf(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }
}
