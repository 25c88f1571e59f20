package io.capstan.acceptance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.gateway.GatewayKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The database asks a gateway's description for its traits, so a new gateway changes nothing there
/// but the list of features. Only `compat` may name one, also in texts and comments.
final class DatabaseNamesNoGatewayTest {
    /// A word, or a part of an identifier.
    private static final Pattern NAME =
            Pattern.compile(
                    "(?:(?<![A-Za-z])|(?=[A-Z]))(?i:"
                            + Stream.of(GatewayKind.values())
                                    .map(GatewayKind::word)
                                    .collect(Collectors.joining("|"))
                            + ")(?![a-z])");

    @Test
    void noSourceNamesOne() throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("../../database"))) {
            List<Path> sources = files.filter(file -> isChecked(file.toString())).toList();
            assertThat(sources).hasSizeGreaterThan(500);
            for (Path file : sources) if (namesOne(Files.readString(file))) found.add(file);
        }
        assertThat(found).isEmpty();
    }

    @Test
    void aNameIsDetected() {
        assertThat(
                        List.of(
                                "isOfRedis(",
                                "\"cql-schema\"",
                                "FIRST_OF_REDIS",
                                "dynamoDb(",
                                "/// etcd's"))
                .allMatch(DatabaseNamesNoGatewayTest::namesOne);
        assertThat(List.of("requireDistinct", "redistribute", "storedIsPassed"))
                .noneMatch(DatabaseNamesNoGatewayTest::namesOne);
    }

    /// The plain search is much faster than the pattern.
    private static boolean namesOne(String text) {
        String folded = text.toLowerCase(Locale.ROOT);
        return Stream.of(GatewayKind.values()).map(GatewayKind::word).anyMatch(folded::contains)
                && NAME.matcher(text).find();
    }

    /// A gateway's cluster version may have its name.
    private static boolean isChecked(String path) {
        return path.endsWith(".java")
                && path.contains("/src/main/")
                && !path.contains("/compat/")
                && !path.endsWith("/format/Feature.java");
    }
}
