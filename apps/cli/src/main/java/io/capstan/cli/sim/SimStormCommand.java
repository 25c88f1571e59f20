package io.capstan.cli.sim;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.common.TextTable;
import io.capstan.sim.overload.RetryStorm;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `capstan sim storm`: plays a [RetryStorm] without and with overload protection.
@Command(
        name = "storm",
        description = "Shows a retry storm that outlasts its cause, and how protection ends it.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = ExitCode.USAGE,
        footer = {"", "Exit codes: 0 it ends only with protection, 1 otherwise, 64 wrong usage."})
final class SimStormCommand implements Callable<Integer> {
    private static final int SECONDS = 30;

    private final Terminal terminal;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Decides the cluster and the arrivals (default: ${DEFAULT-VALUE}).")
    private long seed = 1;

    SimStormCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        List<RetryStorm.Second> without = RetryStorm.play(seed, false, SECONDS);
        List<RetryStorm.Second> with = RetryStorm.play(seed, true, SECONDS);
        terminal.out()
                .printf(
                        "A table serves %s puts a second. It gets %s jobs a second, each tried up to three times.%n%n",
                        RetryStorm.CAPACITY, RetryStorm.JOBS_PER_SECOND);
        TextTable rows =
                new TextTable(
                        "SECOND", "NODES", "UNPROTECTED: SENT", "DONE", "PROTECTED: SENT", "DONE");
        for (int second = 0; second < SECONDS; second++)
            rows.row(
                    Integer.toString(second + 1),
                    RetryStorm.isSlow(second) ? "slow" : "normal",
                    Long.toString(without.get(second).sent()),
                    Long.toString(without.get(second).succeeded()),
                    Long.toString(with.get(second).sent()),
                    Long.toString(with.get(second).succeeded()));
        rows.lines().forEach(terminal.out()::println);
        terminal.out().println();
        terminal.out().println("Without protection the storm " + verdict(without) + ".");
        terminal.out().println("With protection it " + verdict(with) + ".");
        return RetryStorm.hasEnded(with) && !RetryStorm.hasEnded(without)
                ? ExitCode.OK
                : ExitCode.FAILED;
    }

    private static String verdict(List<RetryStorm.Second> timeline) {
        return RetryStorm.hasEnded(timeline) ? "has ended" : "goes on";
    }
}
