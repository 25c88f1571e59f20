package io.capstan.cli.bench;

import io.capstan.cli.common.Terminal;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan bench`: measures how fast Capstan is on this machine.
@Command(
        name = "bench",
        description = "Measures how fast Capstan is on this machine.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "SUBJECT",
        footer = {"", "docs/reference/benchmarks.md has results, with their hardware."})
public final class BenchCommand implements Runnable {
    @Spec private CommandSpec spec = CommandSpec.create();

    private BenchCommand() {}

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new BenchCommand())
                .addSubcommand(new BenchSimCommand(terminal))
                .addSubcommand(new BenchKvCommand(terminal))
                .addSubcommand(new BenchRateCommand(terminal));
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "name what to measure: sim, kv or rate");
    }
}
