package io.capstan.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Runs every command of the pages on histories on the history shown before it, and compares the
/// output word for word.
class HistoriesPageTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(edn|sh|text)\\n(.*?)^```$");
    private static final String COMMAND = "./capstan check ";

    @TempDir private Path folder;

    private record Example(String history, String command, String answer) {}

    @TestFactory
    Stream<DynamicTest> everyCommandPrintsWhatThePageShows() throws IOException {
        return examples().stream()
                .map(example ->
                        DynamicTest.dynamicTest(example.command, () -> answersAsShown(example)));
    }

    @Test
    void thePageHasExamples() throws IOException {
        assertThat(examples()).hasSizeGreaterThan(1);
        assertThat(examples()).anyMatch(example -> example.answer.startsWith("violated"));
    }

    private void answersAsShown(Example example) throws IOException {
        Path file = folder.resolve("history.edn");
        Files.writeString(file, example.history);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] words = example.command.substring("./capstan ".length()).strip().split(" +");
        words[Arrays.asList(words).indexOf("history.edn")] = file.toString();
        int code =
                Capstan.run(
                        new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false),
                        words);
        assertThat(err.toString()).isEmpty();
        assertThat(code).isBetween(ExitCode.OK, ExitCode.UNKNOWN);
        if (!example.answer.isEmpty()) assertThat(out.toString()).isEqualTo(example.answer);
    }

    private static List<Example> examples() throws IOException {
        Path root = RepositoryRoot.path();
        String manual = Files.readString(root.resolve("docs/testing/histories.md"));
        String page = manual + Files.readString(root.resolve("testing/design/history-examples.md"));
        List<Example> examples = new ArrayList<>();
        String history = "";
        for (Matcher block = BLOCK.matcher(page); block.find(); ) {
            String text = block.group(2);
            switch (block.group(1)) {
                case "edn" -> history = text;
                case "sh" -> {
                    assertThat(text).startsWith(COMMAND);
                    examples.add(new Example(history, text, ""));
                }
                default -> {
                    Example last = examples.removeLast();
                    examples.add(new Example(last.history, last.command, text));
                }
            }
        }
        return examples;
    }
}
