package io.capstan.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Every scenario in `testing/scenarios/` must match its transcript. After an intended change,
/// `./capstan sim --scenario FILE --rewrite` updates the file.
class ScenarioFilesTest {
    private static Path folder() {
        Path at = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(at.resolve("testing/scenarios")) && at.getParent() != null)
            at = at.getParent();
        return at.resolve("testing/scenarios");
    }

    private static List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(folder())) {
            return all.filter(file -> file.toString().endsWith(".scenario")).sorted().toList();
        }
    }

    @TestFactory
    Stream<DynamicTest> everyScenarioMatchesItsTranscript() throws IOException {
        return files().stream()
                .map(file ->
                        DynamicTest.dynamicTest(
                                String.valueOf(file.getFileName()),
                                () -> assertThat(ScenarioFile.play(file).differences()).isEmpty()));
    }

    @Test
    void thereAreScenarios() throws IOException {
        assertThat(files()).hasSizeGreaterThan(9);
    }
}
