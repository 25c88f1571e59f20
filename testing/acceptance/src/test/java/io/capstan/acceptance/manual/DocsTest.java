package io.capstan.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import picocli.CommandLine;

/// Checks that every command in the documentation exists. Each line of a fenced `sh` block is split
/// like in a shell: a `capstan` command must parse, so that removed commands and options fail here;
/// a script must exist and accept its argument; and every link must have a target, with its anchor.
/// [ExamplesIT] runs examples.
class DocsTest {
    private static final Pattern UNQUOTED_SEPARATOR =
            Pattern.compile("(\\|\\|?|&&?|;)(?=([^\"]*\"[^\"]*\")*[^\"]*$)");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```sh\\n(.*?)^ *```$");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#:]+)(?:#[^)]*)?\\)");
    private static final Pattern ANCHOR_LINK = Pattern.compile("\\]\\(([^)#:]*)#([^)]+)\\)");
    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final String CHECKS = "|fast|ci|deep( status| --for \\d+[smh])?";

    private static final List<String> FOLDERS =
            List.of(
                    "docs",
                    "database/design",
                    "sql/design",
                    "frontends/design",
                    "testing/design",
                    "testing/mutants",
                    "testing/scenarios");

    /// System programs that examples may use.
    private static final List<String> PROGRAMS =
            List.of(
                    "mvn",
                    "git",
                    "aws",
                    "seq",
                    "awk",
                    "kill",
                    "cat",
                    "grep",
                    "diff",
                    "sort",
                    "tail",
                    "sed",
                    "export",
                    "psql",
                    "pg_dump",
                    "pg_restore");

    private static final Path ROOT = RepositoryRoot.path();

    /// Building it takes far longer than parsing a command, and each parse starts afresh.
    private static final CommandLine PARSER =
            Capstan.commandLine(
                    new Terminal(
                            new PrintWriter(new StringWriter()),
                            new PrintWriter(new StringWriter()),
                            false));

    @TestFactory
    Stream<DynamicTest> everyCommandInTheDocsExists() throws IOException {
        return pages().flatMap(page ->
                commands(text(page))
                        .map(command ->
                                DynamicTest.dynamicTest(
                                        ROOT.relativize(page) + ": " + command,
                                        () -> exists(command))));
    }

    @TestFactory
    Stream<DynamicTest> everyLinkHasATarget() throws IOException {
        return pages().map(page ->
                DynamicTest.dynamicTest(
                        ROOT.relativize(page).toString(),
                        () -> {
                            Path folder = page.resolveSibling("");
                            assertThat(links(text(page)))
                                    .allSatisfy(link -> assertThat(folder.resolve(link)).exists());
                        }));
    }

    @Test
    void everyAnchorIsAHeading() throws IOException {
        assertThat(pages().flatMap(DocsTest::brokenAnchors)).isEmpty();
    }

    @Test
    void everyPageIsInTheIndexOfItsFolder() throws IOException {
        Path docs = ROOT.resolve("docs");
        assertThat(
                        pages().filter(page ->
                                page.startsWith(docs)
                                        && docs.relativize(page).getNameCount() > 1
                                        && !page.endsWith("README.md")))
                .isNotEmpty()
                .allSatisfy(page ->
                        assertThat(links(text(page.resolveSibling("README.md"))))
                                .contains(page.getFileName().toString()));
    }

    @Test
    void theReadmeShowsTheLauncherAndTheCheck() {
        assertThat(
                        commands(text(ROOT.resolve("README.md")))
                                .map(command -> words(command).getFirst()))
                .contains("./capstan", "./check");
    }

    @Test
    void theCommandsForSymptomsExist() throws IOException {
        String page = Files.readString(ROOT.resolve("docs/operate/troubleshooting.md"));
        assertThat(Pattern.compile("`(capstan [^`]+)`").matcher(page).results())
                .isNotEmpty()
                .allSatisfy(found -> exists("./" + found.group(1).replace(" ID", " 1")));
    }

    @Test
    void anUnknownCommandIsDetected() {
        assertThat(problem("./capstan hepl")).contains("hepl");
        assertThat(problem("./capstan mutants --colour")).contains("--colour");
        assertThat(problem("./check slowly")).contains("slowly");
        assertThat(problem("./cappstan help")).contains("./cappstan");
        assertThat(commands("```sh\n# a comment\nA=1 ./capstan \\\n  help | cat &\n```\n"))
                .containsExactly("./capstan help", "cat");
        assertThat(commands("```sh\nsource <(./capstan completoin bash)\n```\n"))
                .containsExactly("./capstan completoin bash");
    }

    private static void exists(String command) {
        assertThat(problem(command)).as(command).isEmpty();
    }

    /// The problem of a command; empty if there is none.
    private static String problem(String command) {
        List<String> words = words(command);
        String program = words.getFirst();
        List<String> arguments = words.subList(1, words.size());
        return switch (program) {
            case "./capstan" -> grammar(arguments);
            case "./check" ->
                    String.join(" ", arguments).matches(CHECKS)
                            ? ""
                            : "./check does not know " + arguments;
            default ->
                    PROGRAMS.contains(program) || Files.isExecutable(ROOT.resolve(program))
                            ? ""
                            : "there is no " + program;
        };
    }

    private static String grammar(List<String> arguments) {
        try {
            PARSER.parseArgs(arguments.toArray(String[]::new));
            return "";
        } catch (CommandLine.ParameterException e) {
            return String.valueOf(e.getMessage());
        }
    }

    static Stream<Path> pages() throws IOException {
        var pages =
                new ArrayList<>(
                        List.of(
                                ROOT.resolve("README.md"),
                                ROOT.resolve("CONTRIBUTING.md"),
                                ROOT.resolve("CHANGELOG.md")));
        for (String folder : FOLDERS) {
            if (!Files.isDirectory(ROOT.resolve(folder))) continue;
            try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
                files.filter(file -> file.toString().endsWith(".md")).sorted().forEach(pages::add);
            }
        }
        return pages.stream();
    }

    private static Stream<String> commands(String page) {
        return BLOCK.matcher(page)
                .results()
                .map(block -> block.group(1).replaceAll("\\\\\\n\\s*", ""))
                .flatMap(String::lines)
                .map(line -> line.replaceFirst("(^|\\s)#.*", ""))
                .map(line -> line.replaceFirst("^source <\\((.*)\\)\\s*$", "$1"))
                .flatMap(line -> Arrays.stream(UNQUOTED_SEPARATOR.split(line, -1)))
                .map(command -> command.strip().replaceFirst("^([A-Z0-9_]+=\\S* )+", ""))
                .filter(command -> !command.isEmpty());
    }

    static List<String> words(String command) {
        var words = new ArrayList<String>();
        Matcher word =
                Pattern.compile("'([^']*)'|\"([^\"]*)\"|([^\\s'\"]+)")
                        .matcher(command.replaceAll("\\s[0-9]?[<>]\\s*\\S+", ""));
        while (word.find()) {
            words.add(word.group().replaceAll("^['\"]|['\"]$", ""));
        }
        return words;
    }

    private static List<String> links(String page) {
        return LINK.matcher(page).results().map(link -> link.group(1)).toList();
    }

    private static Stream<String> brokenAnchors(Path page) {
        return ANCHOR_LINK
                .matcher(text(page))
                .results()
                .filter(link -> {
                    Path target =
                            link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                    return !anchors(text(target)).contains(link.group(2));
                })
                .map(link -> ROOT.relativize(page) + ": " + link.group());
    }

    /// As GitHub derives them: "Tables with `a=b`" has the anchor `tables-with-ab`.
    private static List<String> anchors(String page) {
        return HEADING.matcher(FENCED.matcher(page).replaceAll(""))
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(title -> title.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    static String text(Path page) {
        try {
            return Files.readString(page);
        } catch (IOException e) {
            throw new AssertionError(page + " cannot be read", e);
        }
    }
}
