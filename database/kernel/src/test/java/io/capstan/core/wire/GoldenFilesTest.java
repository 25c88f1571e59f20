package io.capstan.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.CodecCases.CodecCase;
import io.capstan.kernel.sample.RandomValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that every release decodes the data of earlier releases to the same values.
///
/// There is one folder per release under `src/test/resources/golden`, with one file per codec. A
/// line holds the bytes, the record type, and the value as text. `-Dgolden.rewrite=true` creates
/// the files of the next release from seeded values; those of past releases are never changed.
class GoldenFilesTest {
    private static final String RELEASE = "0.6";
    private static final Path GOLDEN = folder();

    static List<CodecCase<?>> families() {
        return CodecCases.ALL;
    }

    @BeforeAll
    static void rewriteWhereAsked() throws IOException {
        if (!Boolean.getBoolean("golden.rewrite")) return;
        for (CodecCase<?> family : CodecCases.ALL) rewrite(family);
    }

    @ParameterizedTest
    @MethodSource("families")
    <T> void filesOfEveryReleaseDecodeToTheSameValues(CodecCase<T> family) throws IOException {
        int lines = 0;
        for (Path file : files(family)) {
            for (String line : Files.readAllLines(file)) {
                String[] parts = line.split(" ", 3);
                Bytes bytes = Bytes.wrap(HexFormat.of().parseHex(parts[0]));
                T value = family.codec().decode(bytes);
                assertThat(value.getClass().getSimpleName())
                        .isEqualTo(parts[1].equals("Refused") ? "Refusal" : parts[1]);
                assertThat(value).hasToString(withPresentNames(parts[2]));
                assertThat(family.codec().encode(value)).isEqualTo(bytes);
                lines++;
            }
        }
        assertThat(lines).isPositive();
    }

    @ParameterizedTest
    @MethodSource("families")
    <T> void everyKindIsInTheFilesOfThisRelease(CodecCase<T> family) throws IOException {
        List<String> kinds =
                Files.readAllLines(newestFolder().resolve(family.name() + ".txt")).stream()
                        .map(line -> line.split(" ", 3)[1])
                        .distinct()
                        .toList();
        assertThat(kinds)
                .containsExactlyElementsOf(
                        RandomValues.recordTypes(family.type()).stream()
                                .map(Class::getSimpleName)
                                .toList());
    }

    @Test
    void everyFileBelongsToACodec() throws IOException {
        List<String> names = CodecCases.ALL.stream().map(f -> f.name() + ".txt").toList();
        try (Stream<Path> files = Files.list(newestFolder())) {
            assertThat(files.map(f -> f.getFileName().toString())).hasSameElementsAs(names);
        }
    }

    /// A family that gets another name takes its files along; else they would no longer be read.
    @Test
    void everyFileOfAnEarlierReleaseIsRead() throws IOException {
        List<String> names = CodecCases.ALL.stream().map(f -> f.name() + ".txt").toList();
        try (Stream<Path> files = Files.walk(GOLDEN)) {
            assertThat(files.filter(Files::isRegularFile).map(f -> f.getFileName().toString()))
                    .isSubsetOf(names);
        }
    }

    private static String withPresentNames(String text) {
        return text.startsWith("Job[") ? text.replace(", detail=", ", note=") : text;
    }

    /// A release gets a folder only once it changes a codec.
    private static Path newestFolder() throws IOException {
        try (Stream<Path> releases = Files.list(GOLDEN)) {
            return releases.max(Comparator.naturalOrder()).orElseThrow();
        }
    }

    private static <T> void rewrite(CodecCase<T> family) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Class<?> kind : RandomValues.recordTypes(family.type())) {
            RandomValues samples =
                    new RandomValues(new Randomness(1).stream("golden " + kind.getName()));
            for (int i = 0; i < 3; i++) {
                T value = family.type().cast(samples.draw(kind));
                lines.add(
                        family.codec().encode(value).hex()
                                + " "
                                + kind.getSimpleName()
                                + " "
                                + value);
            }
        }
        Files.createDirectories(GOLDEN.resolve(RELEASE));
        Files.write(GOLDEN.resolve(RELEASE).resolve(family.name() + ".txt"), lines);
    }

    private static List<Path> files(CodecCase<?> family) throws IOException {
        try (Stream<Path> releases = Files.list(GOLDEN)) {
            return releases.sorted()
                    .map(release -> release.resolve(family.name() + ".txt"))
                    .filter(Files::exists)
                    .toList();
        }
    }

    private static Path folder() {
        return Path.of("../../database/core/src/test/resources/golden");
    }
}
