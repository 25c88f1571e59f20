package io.capstan.acceptance.live;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.acceptance.Unchecked;
import io.capstan.acceptance.process.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The input of an import: a line of key, tab and value for each number from `from` to before `to`.
record Rows(int from, int to, IntFunction<String> line) {
    /// Real text: the lines of the manual, over and over.
    private static final List<String> TEXT =
            Folders.walk(RepositoryRoot.path().resolve("docs")).stream()
                    .filter(file -> file.toString().endsWith(".md"))
                    .flatMap(page -> Unchecked.get(() -> Files.readAllLines(page)).stream())
                    .toList();

    static Rows text(int count) {
        return text(0, count);
    }

    static Rows text(int from, int to) {
        return new Rows(from, to, n -> key(n) + "\t" + TEXT.get(n % TEXT.size()));
    }

    static Rows of(int count, IntFunction<String> value) {
        return new Rows(0, count, n -> key(n) + "\t" + value.apply(n));
    }

    private static String key(int number) {
        return "%06d".formatted(number);
    }

    /// Text that a store cannot compress.
    static String noise(int seed, int length) {
        byte[] bytes = new byte[length / 4 * 3];
        new SplittableRandom(seed).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    Stream<String> lines() {
        return IntStream.range(from, to).mapToObj(line);
    }

    Path writeIn(Path folder) {
        Path file = Unchecked.get(() -> Files.createTempFile(folder, "rows", ""));
        try (Writer out = Files.newBufferedWriter(file)) {
            for (int n = from; n < to; n++) out.append(line.apply(n)).append('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file;
    }
}
