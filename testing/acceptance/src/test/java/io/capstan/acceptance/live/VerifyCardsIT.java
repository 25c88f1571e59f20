package io.capstan.acceptance.live;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.acceptance.process.RunningCommand;
import io.capstan.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// `capstan verify --through` each protocol. A run takes about two minutes, and its folder is kept
/// if it fails. The property `capstan.card` selects one by its name.
final class VerifyCardsIT extends LiveFixture {
    /// A line has the name of a run, what its card breaks or else `-`, and its options. The deep
    /// check makes a stage of each.
    private static final String RUNS = "testing/acceptance/src/test/resources/cards.txt";

    static Stream<Arguments> runs() throws IOException {
        String selected = System.getProperty("capstan.card", "");
        return Files.readAllLines(RepositoryRoot.path().resolve(RUNS)).stream()
                .map(line -> line.split(" ", 3))
                .filter(run -> selected.isEmpty() || selected.equals(run[0]))
                .map(run -> Arguments.argumentSet(run[0], run[1], run[2]));
    }

    @ParameterizedTest
    @MethodSource("runs")
    void aTrueCardIsValidAndAFalseOneIsReported(
            String broken, String options, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path work) {
        RunningCommand run =
                offline.with("--duration", "30s", "--work", work.resolve("run"))
                        .command("verify --through " + options)
                        .spawn();
        if (broken.equals("-")) run.succeeds().containsPattern("(?m)^valid: ");
        else run.endsWith(ExitCode.FAILED).containsPattern("(?m)^violated: " + broken);
    }
}
