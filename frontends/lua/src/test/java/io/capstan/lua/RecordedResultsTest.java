package io.capstan.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Scripts give the results and the error messages that were recorded from Valkey.
class RecordedResultsTest {
    @ParameterizedTest
    @MethodSource("cases")
    void aScriptGivesTheRecordedResult(String line) throws IOException {
        String[] parts = line.split(" ==> ", 2);
        String script = "local function case() " + parts[0] + " end\n" + resource("show.lua");
        assertThat(Scripts.run(script)).as(parts[0]).isEqualTo(parts[1]);
    }

    static Stream<String> cases() throws IOException {
        String all = resource("language.txt") + resource("strings.txt") + resource("libraries.txt");
        return all.lines().filter(line -> !line.startsWith("#"));
    }

    static String resource(String name) throws IOException {
        try (var in = Objects.requireNonNull(RecordedResultsTest.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), ISO_8859_1);
        }
    }
}
