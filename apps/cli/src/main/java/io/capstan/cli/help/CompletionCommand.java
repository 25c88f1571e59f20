package io.capstan.cli.help;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `capstan completion`: prints a shell script that completes commands and options. It is generated
/// from the command definitions.
@Command(
        name = "completion",
        description = "Prints a script that makes bash or zsh complete commands and options.",
        mixinStandardHelpOptions = true,
        footer = {"", "To use it in the current shell:  source <(./capstan completion bash)"})
public final class CompletionCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
    private String shell = "";

    public CompletionCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        // The script is for bash. In zsh it first loads bashcompinit, which can run it.
        switch (shell.toLowerCase(Locale.ROOT)) {
            case "bash", "zsh" ->
                    terminal.out().print(AutoComplete.bash("capstan", spec.root().commandLine()));
            default ->
                    throw new ParameterException(
                            spec.commandLine(),
                            "completion is not available for '"
                                    + shell
                                    + "', only for bash and zsh");
        }
        return ExitCode.OK;
    }
}
