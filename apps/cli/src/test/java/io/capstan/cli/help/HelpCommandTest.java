package io.capstan.cli.help;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.core.request.ErrorCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the topics and commands that `help` explains.
@Tag("slow")
class HelpCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... args) {
        return Capstan.run(
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false), args);
    }

    private String output(String... args) {
        out.getBuffer().setLength(0);
        assertThat(run(args)).as(err.toString()).isEqualTo(ExitCode.OK);
        return out.toString();
    }

    @Test
    void everyErrorCodeHasAMeaningAndAdvice() {
        String[] lines = output("help", "codes").lines().toArray(String[]::new);
        assertThat(lines).hasSize(ErrorCode.values().length);
        for (ErrorCode code : ErrorCode.values()) {
            assertThat(lines).contains(code + "  " + code.meaning());
            assertThat(output("help", code.toString()))
                    .startsWith(code + "  " + code.meaning())
                    .contains(code.advice(), "retry ");
        }
    }

    @Test
    void errorCodePagesNameOnlyExistingCommands() {
        Pattern command = Pattern.compile("`capstan ([^`]*)`");
        assertThat(ErrorCode.values())
                .allSatisfy(code -> {
                    assertThat(code.meaning()).matches("[A-Z`].*\\.");
                    assertThat(code.advice()).matches("[A-Z`].*\\.");
                    command.matcher(code.advice())
                            .results()
                            .forEach(named ->
                                    assertThat(output(words("help " + named.group(1))))
                                            .startsWith("Usage: capstan " + named.group(1)));
                });
    }

    private static String[] words(String line) {
        return Arrays.stream(line.split(" ", -1)).toArray(String[]::new);
    }

    @Test
    void levelsAreListedStrongestFirst() {
        assertThat(
                        output("help", "levels")
                                .lines()
                                .takeWhile(line -> !line.isEmpty())
                                .map(line -> line.split(" ", 2)[0]))
                .containsExactly(
                        "linearizable",
                        "bounded(5s)",
                        "causal",
                        "read_your_writes",
                        "monotonic_reads",
                        "eventual");
        assertThat(output("help", "levels", "--json"))
                .startsWith("{\"level\":\"linearizable\",\"answer\":\"reflects every write");
    }

    @Test
    void nestedCommandsHaveHelp() {
        assertThat(output("help")).startsWith("Usage: capstan [");
        assertThat(output("help", "kv", "import")).startsWith("Usage: capstan kv import [");
    }

    @Test
    void anUnknownTopicIsAUsageErrorWithASuggestion() {
        assertThat(run("help", "lvels")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("no help for 'lvels'", "did you mean 'levels'?");
        assertThat(run("help", "CAP-9999")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString())
                .contains("no help for 'CAP-9999'", "topics are levels and codes");
        assertThat(run("help", "kv", "imprt")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("did you mean 'import'?");
    }
}
