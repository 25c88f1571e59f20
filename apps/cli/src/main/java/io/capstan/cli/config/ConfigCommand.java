package io.capstan.cli.config;

import static java.util.Objects.requireNonNull;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.server.config.ConfigError;
import io.capstan.server.config.ConfigLoader;
import io.capstan.server.config.ConfigResult;
import io.capstan.server.config.ConfigSource;
import io.capstan.server.config.Configuration;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan config`: examines configurations of nodes. It changes nothing and contacts no server.
@Command(
        name = "config",
        description = "Checks, shows and compares configurations of nodes.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class ConfigCommand implements Runnable {
    private final Terminal terminal;
    private @Nullable ConfigFlags flags;

    @Spec private CommandSpec spec = CommandSpec.create();

    private ConfigCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    /// `environment`: the variables from which `show` reads settings.
    public static CommandLine with(Terminal terminal, Map<String, String> environment) {
        ConfigCommand config = new ConfigCommand(terminal);
        CommandLine line = new CommandLine(config);
        CommandLine show = requireNonNull(line.getSubcommands().get("show"), "a method below");
        config.flags = ConfigFlags.of(show, environment);
        return line;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "name a command: lint, show or diff");
    }

    @Command(
            name = "lint",
            description = "Lists all errors in a configuration file.",
            mixinStandardHelpOptions = true,
            footer = {"", "Exit codes: 0 no errors, 1 errors found, 64 wrong usage."})
    int lint(
            @Parameters(paramLabel = "FILE", description = "Lines of key = value.") Path file,
            @Option(names = "--json", description = "Print JSON, one error per line.")
                    boolean json) {
        return switch (ConfigLoader.load(file)) {
            case ConfigResult.Accepted _ -> {
                if (!json) terminal.out().println(file + ": no errors");
                yield ExitCode.OK;
            }
            case ConfigResult.Refused(List<ConfigError> mistakes) -> {
                for (ConfigError mistake : mistakes)
                    terminal.out()
                            .println(json ? ConfigFormatter.json(mistake) : mistake.toString());
                yield ExitCode.FAILED;
            }
        };
    }

    @Command(
            name = "show",
            description = {
                "Prints every setting with its value, source and allowed values.",
                "The output is itself a valid configuration file."
            },
            mixinStandardHelpOptions = true)
    int show(
            @Option(names = "--json", description = "Print JSON, one setting per line.")
                    boolean json) {
        CommandLine show = requireNonNull(spec.subcommands().get("show"), "this very command");
        ConfigResult verdict = requireNonNull(flags, "made with the command").load(show);
        return ifAccepted(
                verdict,
                configuration ->
                        print(
                                json
                                        ? ConfigFormatter.showJson(configuration)
                                        : ConfigFormatter.show(configuration)));
    }

    @Command(
            name = "diff",
            description = "Compares two configuration files, or one with the defaults.",
            mixinStandardHelpOptions = true)
    int diff(
            @Parameters(index = "0", paramLabel = "FILE", description = "The first file.")
                    Path left,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "FILE2",
                            description =
                                    "The second file; without it, FILE is compared with the"
                                            + " defaults.")
                    @Nullable Path right,
            @Option(names = "--json", description = "Print JSON, one setting per line.")
                    boolean json) {
        return ifAccepted(
                ConfigLoader.load(left),
                first ->
                        right == null
                                ? differences(ConfigLoader.defaults(), first, json)
                                : ifAccepted(
                                        ConfigLoader.load(right),
                                        second -> differences(first, second, json)));
    }

    private int differences(Configuration left, Configuration right, boolean json) {
        List<String> lines = ConfigFormatter.diff(left, right, json);
        if (lines.isEmpty()) terminal.err().println("no differences");
        return print(lines);
    }

    private int print(List<String> lines) {
        lines.forEach(terminal.out()::println);
        return ExitCode.OK;
    }

    /// Runs `action` with a valid configuration; prints the errors of an invalid one.
    private int ifAccepted(ConfigResult verdict, ToIntFunction<Configuration> action) {
        return switch (verdict) {
            case ConfigResult.Accepted(Configuration configuration) ->
                    action.applyAsInt(configuration);
            case ConfigResult.Refused(List<ConfigError> mistakes) -> {
                mistakes.forEach(terminal.err()::println);
                yield exitCode(mistakes);
            }
        };
    }

    /// An invalid flag is a usage error; an invalid file or variable makes the command fail.
    public static int exitCode(List<ConfigError> mistakes) {
        boolean usage = mistakes.stream().anyMatch(one -> one.where() instanceof ConfigSource.Flag);
        return usage ? ExitCode.USAGE : ExitCode.FAILED;
    }
}
