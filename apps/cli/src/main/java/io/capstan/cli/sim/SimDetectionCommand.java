package io.capstan.cli.sim;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.sim.detection.DetectorComparison;
import io.capstan.sim.detection.DetectorConditions;
import io.capstan.sim.detection.FailureDetector;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `capstan sim detection`: measures how fast failure detectors notice a crash, and how often they
/// are wrong.
@Command(
        name = "detection",
        description =
                "Compares failure detectors by detection time, false suspicions and messages.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "A fifth of the nodes crashes once, for 3 minutes; a tenth repeatedly pauses",
            "for 0.5 to 10 s. FALSE counts false suspicions per node and hour, MESSAGES",
            "messages per node and second.",
            "Exit codes: 0 every crash was noticed, 1 not, 64 wrong usage."
        })
final class SimDetectionCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes (default: 50).")
    private int nodes = 50;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "Length of a run in virtual time (default: 60).")
    private int minutes = 60;

    @Option(names = "--seeds", paramLabel = "N", description = "Runs per detector (default: 10).")
    private int seeds = 10;

    @Option(
            names = "--loss",
            paramLabel = "PERCENT",
            split = ",",
            description = "Percentages of lost messages (default: 1,5,20).")
    private List<Integer> losses = List.of(1, 5, 20);

    SimDetectionCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (!isUsable()) {
            terminal.err()
                    .println(
                            "capstan sim detection: --nodes must be at least "
                                    + DetectorConditions.MIN_NODES
                                    + ", --minutes at least "
                                    + DetectorConditions.MIN_LENGTH.toMinutes()
                                    + ", --seeds at least 1, and --loss 0 to 90");
            return ExitCode.USAGE;
        }
        DetectorComparison comparison =
                new DetectorComparison(nodes, Duration.ofMinutes(minutes), seeds);
        tell(DetectorComparison.header());
        int missed = 0;
        for (int loss : losses)
            for (FailureDetector detector : FailureDetector.values()) {
                var score = comparison.score(detector, loss / 100.0);
                missed += score.missed();
                tell(DetectorComparison.row(detector, loss / 100.0, score));
            }
        return missed == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private boolean isUsable() {
        return nodes >= DetectorConditions.MIN_NODES
                && minutes >= DetectorConditions.MIN_LENGTH.toMinutes()
                && seeds > 0
                && losses.stream().allMatch(loss -> loss >= 0 && loss <= 90);
    }

    private void tell(String line) {
        terminal.out().println(line);
        terminal.out().flush();
    }
}
