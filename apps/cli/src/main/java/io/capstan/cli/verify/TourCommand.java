package io.capstan.cli.verify;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.node.Protocols;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.server.local.TemporaryFolders;
import io.capstan.verify.live.LiveRunException;
import io.capstan.verify.live.NodeCommandLine;
import io.capstan.verify.tour.Tour;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan tour`: shows on a real cluster how tables with different consistency settings behave.
///
/// Exit codes: 0 every table kept its guarantees, 1 one did not, 2 unknown.
@Command(
        name = "tour",
        description = "Isolates a node, and compares consistent and available tables.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Takes about a minute, needs no input, and deletes everything it created.",
            "Exit codes: 0 every table kept its guarantees, 1 one did not, 2 unknown."
        })
public final class TourCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Option(names = "--all", description = "Compare a table of each replication protocol instead.")
    private boolean all;

    @Option(
            names = "--commit",
            description =
                    "Compare commit protocols instead, in the simulator: which one blocks, which one splits.")
    private boolean commit;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "With --commit: the first seed (default: 1).")
    private @Nullable Long seed;

    @Spec private CommandSpec spec = CommandSpec.create();

    public TourCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (commit && all)
            throw new ParameterException(
                    spec.commandLine(), "--commit and --all are different tours; choose one");
        if (seed != null && !commit)
            throw new ParameterException(spec.commandLine(), "--seed needs --commit");
        if (commit)
            return new CommitTour(seed == null ? 1 : seed, this::tell).run()
                    ? ExitCode.OK
                    : ExitCode.FAILED;
        Path folder = TemporaryFolders.create("tour");
        try {
            NodeCommandLine launch = NodeLaunch.of(List.of());
            return code(
                    all
                            ? Tour.runAll(Protocols.ALL, launch, folder, this::tell)
                            : Tour.run(launch, folder, this::tell));
        } catch (LiveRunException failure) {
            terminal.err().println("capstan tour: " + failure.getMessage());
            return ExitCode.UNKNOWN;
        } finally {
            TemporaryFolders.remove(folder, terminal.complaintsOf("capstan tour"));
        }
    }

    private static int code(List<RunVerdict> findings) {
        if (findings.stream().anyMatch(RunVerdict.Violated.class::isInstance))
            return ExitCode.FAILED;
        return findings.stream().allMatch(RunVerdict.Valid.class::isInstance)
                ? ExitCode.OK
                : ExitCode.UNKNOWN;
    }

    private void tell(String line) {
        terminal.out().println(line);
        terminal.out().flush();
    }
}
