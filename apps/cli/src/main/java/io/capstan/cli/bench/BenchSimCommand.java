package io.capstan.cli.bench;

import io.capstan.bench.SimulatorBench;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `capstan bench sim`: measures the simulator's speed. It prints one line per round, and the
/// median last.
@Command(
        name = "sim",
        description =
                "Measures the simulator: a five-node Raft group with default faults, on one core.",
        mixinStandardHelpOptions = true)
final class BenchSimCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measured rounds, after three warm-up rounds (default: 5).")
    private int rounds = 5;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "Seeds per round, the same in each round (default: 20).")
    private int seeds = 20;

    @Option(
            names = "--ops",
            paramLabel = "N",
            description = "Client operations per seed (default: 1000).")
    private int operations = 1_000;

    BenchSimCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (rounds < 1 || seeds < 1 || operations < 1) {
            terminal.err()
                    .println("capstan bench sim: --rounds, --seeds and --ops must be at least 1");
            return ExitCode.USAGE;
        }
        SimulatorBench.run(rounds, seeds, operations, this::tell);
        return ExitCode.OK;
    }

    private void tell(String line) {
        terminal.out().println(line);
        terminal.out().flush();
    }
}
