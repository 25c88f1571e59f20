package io.capstan.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// Tests what all commands share.
@Tag("slow")
class CapstanTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void withoutACommandItShowsHelp() {
        assertThat(run()).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).startsWith("Usage: capstan").contains("Exit codes: 0 ok");
    }

    @Test
    void theVersionNamesTheProjectsVersionAndACommit() {
        assertThat(run("--version")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).matches("capstan \\d+\\.\\d+\\.\\d+\\S* \\(commit \\S+\\)\\R");
    }

    @Test
    void anUnknownCommandIsAUsageErrorWithASuggestion() {
        assertThat(run("hepl")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString())
                .contains("there is no command 'hepl'")
                .contains("help")
                .contains("Try 'capstan --help'");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void anUnknownOptionIsAUsageErrorWithASuggestion() {
        assertThat(run("--versoin")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("'--versoin'").contains("--version");
    }

    @Test
    void anInternalErrorIsOneLineWithoutAStackTrace() {
        assertThat(runWith(new FailingCommand(), "broken")).isEqualTo(ExitCode.INTERNAL);
        assertThat(err.toString())
                .hasLineCount(1)
                .contains("the ledger does not add up")
                .contains("CAPSTAN_DEBUG=1")
                .doesNotContain("Exception", "at io.capstan");
    }

    @Test
    void aFolderThatCannotBeCreatedIsExplainedWithoutJavaNames(@TempDir Path folder)
            throws IOException {
        Path belowAFile = Files.createFile(folder.resolve("file")).resolve("data");
        assertThat(run("demo", "--port", "0", "--keep", belowAFile.toString()))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString())
                .contains("cannot be created", "--keep")
                .doesNotContain("Exception");
    }

    @Test
    void colourIsOnlyForATerminal() {
        run("--help");
        assertThat(out.toString()).doesNotContain("\u001b[");
        CapstanTest coloured = new CapstanTest();
        Capstan.run(
                new Terminal(new PrintWriter(coloured.out), new PrintWriter(coloured.err), true),
                "--help");
        assertThat(coloured.out.toString()).contains("\u001b[");
    }

    @Test
    void everyCommandHasADescriptionAndIsRegisteredOnce() {
        var verbs = Capstan.commandLine(terminal()).getSubcommands();
        assertThat(verbs)
                .isNotEmpty()
                .allSatisfy((name, verb) -> {
                    assertThat(verb.getCommandSpec().usageMessage().description())
                            .as(name)
                            .isNotEmpty();
                    assertThat(verb.getCommandSpec().usageMessage().description()[0])
                            .as(name)
                            .endsWith(".");
                    assertThat(verb.getCommandName()).as(name).isEqualTo(name);
                });
    }

    @Test
    void everyOptionAndArgumentIsDescribed() {
        assertThat(specs().flatMap(spec -> spec.args().stream()))
                .filteredOn(arg -> !arg.hidden() && arg.description().length == 0)
                .isEmpty();
    }

    /// A longer line would be wrapped, and leave a short rest before the next line.
    @Test
    void aDescriptionOfSeveralLinesFitsTheWidthOfATerminal() {
        assertThat(specs().map(spec -> spec.usageMessage().description()))
                .filteredOn(lines -> lines.length > 1)
                .flatExtracting(List::of)
                .filteredOn(line -> line.toString().length() > 80)
                .isEmpty();
    }

    private Stream<CommandLine.Model.CommandSpec> specs() {
        return commands(Capstan.commandLine(terminal()))
                .map(CommandLine::getCommandSpec)
                .filter(spec -> !spec.usageMessage().hidden());
    }

    /// The command and all its subcommands.
    private static Stream<CommandLine> commands(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream().flatMap(CapstanTest::commands));
    }

    @Test
    void usageErrorsDoNotMentionJavaTypes() {
        run("kv", "put", "k", "v", "--tabel", "carts");
        run("kv", "put", "k", "v", "w");
        run("kv", "scan", "--limit", "many");
        run("table", "create", "t", "--replicas", "0");
        run("shard", "verify", "--wait", "soon");
        assertThat(err.toString())
                .contains("kv put: there is no option '--tabel'", "--table")
                .contains("kv put: 'w' is an unexpected argument")
                .contains("kv scan: ", "'many' is not a number")
                .contains("Try 'capstan table create --help'", "Try 'capstan shard verify --help'");
    }

    @Test
    void anUpdateOfACrdtNamesItselfInErrors(@TempDir Path folder) {
        run("crdt", "increment", "k", "-2", "--session", folder.resolve("no/file").toString());
        run("crdt", "add", "k", "x", "--field", "$mixed");
        assertThat(err.toString())
                .contains("capstan crdt increment: cannot create the session file")
                .contains("capstan crdt add: no field may be named $mixed");
    }

    @Test
    void aCommandWithoutItsGroupIsAnsweredWithTheWholeOne() {
        run("put", "k", "v");
        run("list");
        assertThat(err.toString())
                .contains("Did you mean: capstan kv put?")
                .contains("capstan table list or capstan shard list");
    }

    @Test
    void anArgumentThatLooksLikeAnOptionIsToldItsPlace() {
        run("kv", "put", "k", "-x");
        assertThat(err.toString()).contains("begins with a dash", "capstan kv put -- KEY VALUE");
    }

    @Test
    void aPathThatCannotBeIsNamedWithoutJavasWords() {
        run("kv", "import", "x", "--acked", "a\0b");
        run("kv", "import", "a\0b");
        assertThat(err.toString()).contains("cannot be a path here").doesNotContain("Exception");
    }

    @Test
    void tableHelpListsEveryConflictRule() {
        run("table", "create", "--help");
        assertThat(out.toString()).contains("lww", "siblings");
    }

    /// Parsing with only one command registered gives the same result as with all of them.
    @Test
    void aCommandParsesTheSameWithoutTheOthers() {
        Capstan.commandLine(terminal())
                .getSubcommands()
                .forEach((name, verb) -> {
                    out.getBuffer().setLength(0);
                    verb.usage(new PrintWriter(out, true));
                    String among = out.toString();
                    out.getBuffer().setLength(0);
                    assertThat(run(name, "--help")).as(name).isEqualTo(ExitCode.OK);
                    assertThat(out.toString())
                            .isEqualTo(among)
                            .startsWith("Usage: capstan " + name);
                });
    }

    @Test
    void lostOutputIsAFailure() {
        Terminal terminal = terminal();
        terminal.out().close();
        assertThat(Capstan.run(terminal, "help", "57P03")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("output cannot be written");
    }

    @Test
    void dataIsNeitherAnArgumentFileNorAnOption() {
        CommandLine all = Capstan.commandLine(terminal());
        for (String line :
                List.of(
                        "kv put --server @file %k %@v",
                        "kv cas @ v --expect %old",
                        "kv scan @file --prefix %a",
                        "crdt add k %a %b",
                        "sql @file -c %1",
                        "table show @file -- %t"))
            assertThat(DataArguments.protect(all, line.replace("%", "@").split(" ")))
                    .containsExactly(line.replace("%", "@@").split(" "));
        assertThat(run("kv", "put", "k", "-high")).isEqualTo(ExitCode.USAGE);
    }

    private int run(String... args) {
        return Capstan.run(terminal(), args);
    }

    private int runWith(Object verb, String... args) {
        CommandLine frame = Capstan.commandLine(terminal());
        return Capstan.configured(frame.addSubcommand(verb), terminal()).execute(args);
    }

    private Terminal terminal() {
        return new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false);
    }

    @Command(name = "broken", description = "Fails as no verb should.")
    static final class FailingCommand implements Callable<Integer> {
        @Override
        public Integer call() {
            throw new IllegalStateException("the ledger does not add up");
        }
    }

    @Test
    void helpHasEveryCommandInAGroupAndEndsWithTheFirstSteps() {
        run("--help");
        assertThat(out.toString())
                .containsSubsequence(
                        "Try it:", "demo", "Work with data:", "sql", "First steps:", "start.md")
                .containsPattern("Other:\\n  completion .*\\n(    .*\\n)?  help .*\\n\\n");
    }
}
