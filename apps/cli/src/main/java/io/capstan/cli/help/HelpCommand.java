package io.capstan.cli.help;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.Suggestion;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.request.ErrorCode;
import io.capstan.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan help`: explains commands, consistency levels and error codes. It takes levels and codes
/// from their definitions in `core`.
@Command(
        name = "help",
        helpCommand = true,
        mixinStandardHelpOptions = true,
        description = "Explains a command or a topic.",
        footer = {
            "",
            "Topics: levels (of consistency), codes (of errors), or one code: CAP-1101, 57P03."
        })
public final class HelpCommand implements Callable<Integer> {
    private static final String LEVELS = "levels";
    private static final String CODES = "codes";

    private static final String LEVEL_PRECEDENCE =
            """

            A read uses its own level (--level), else the session's (CAPSTAN_CONSISTENCY), else the
            table's. If that level is unavailable, the read is refused, unless it has a --fallback.\
            """;

    /// The bound shown as an example.
    private static final Duration EXAMPLE = Duration.ofSeconds(5);

    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(
            paramLabel = "WORD",
            arity = "0..*",
            description = "A command with its subcommands, or a topic.")
    private List<String> words = new ArrayList<>();

    @Option(names = "--json", description = "Print a topic as JSON, one object per line.")
    private boolean json;

    public HelpCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        CommandLine capstan = spec.parent().commandLine();
        String topic = words.isEmpty() ? "" : words.getFirst().toLowerCase(Locale.ROOT);
        Optional<ErrorCode> code =
                Arrays.stream(ErrorCode.values())
                        .filter(one -> one.toString().equalsIgnoreCase(topic))
                        .findFirst();
        Optional<SqlStateHelp> state = SqlStateHelp.of(topic);
        if (code.isPresent()) print(json ? json(code.get()) : page(code.get()));
        else if (state.isPresent()) print(json ? state.get().json() : state.get().page());
        else if (topic.equals(LEVELS)) printLevels();
        else if (topic.equals(CODES))
            for (ErrorCode one : ErrorCode.values()) print(json ? json(one) : line(one));
        else usage(capstan);
        return ExitCode.OK;
    }

    private void printLevels() {
        levels().forEach(level -> print(json ? json(level) : line(level)));
        if (!json) print(LEVEL_PRECEDENCE);
    }

    private void print(String text) {
        terminal.out().println(text);
    }

    private void usage(CommandLine capstan) {
        CommandLine command = capstan;
        for (String word : words) {
            CommandLine next = command.getSubcommands().get(word);
            if (next == null) throw unknown(command, word);
            command = next;
        }
        command.usage(terminal.out(), capstan.getColorScheme());
    }

    private ParameterException unknown(CommandLine under, String word) {
        List<String> known = new ArrayList<>(under.getSubcommands().keySet());
        if (under.getParent() == null) known.addAll(List.of(LEVELS, CODES));
        return new ParameterException(
                spec.commandLine(),
                "there is no help for '"
                        + word
                        + "'"
                        + Suggestion.closest(word, known)
                                .map(near -> "; did you mean '" + near + "'?")
                                .orElse("; topics are levels and codes"));
    }

    /// All levels, strongest first; `bounded` with an example bound.
    private static List<Consistency> levels() {
        return switch (Guarantees.of(TablePolicy.DEFAULT)) {
            case ParseResult.Value<Guarantees>(Guarantees all) ->
                    all.levels().stream().map(HelpCommand::withExampleBound).toList();
            case ParseResult.Invalid<Guarantees>(String _) -> List.of();
        };
    }

    private static Consistency withExampleBound(Consistency level) {
        return level instanceof Consistency.Bounded ? new Consistency.Bounded(EXAMPLE) : level;
    }

    private static String line(Consistency level) {
        return String.format(Locale.ROOT, "%-18s the answer %s", level, level.promise());
    }

    private static String line(ErrorCode code) {
        return code + "  " + code.meaning();
    }

    private static String page(ErrorCode code) {
        return code
                + "  "
                + code.meaning()
                + "\n  do      "
                + code.advice()
                + "\n  retry   "
                + retry(code);
    }

    private static String retry(ErrorCode code) {
        return switch (code.retry()) {
            case SAFE -> "safe: the same request may be sent again";
            case AFTER_CHECK -> "after a check: send the same request once the cause is fixed";
            case NEVER -> "never: the same request would be refused again";
        };
    }

    private static String json(Consistency level) {
        return new JsonObject().put("level", level).put("answer", level.promise()).toString();
    }

    private static String json(ErrorCode code) {
        return new JsonObject()
                .put("code", code)
                .put("meaning", code.meaning())
                .put("do", code.advice())
                .put("retry", code.retry().name().toLowerCase(Locale.ROOT))
                .toString();
    }
}
