package io.capstan.cli.sim;

import static java.util.Objects.requireNonNull;

import io.capstan.cli.common.ExitCode;
import io.capstan.sim.run.LevelMatrix;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan sim matrix`: checks by simulation whether each consistency level holds or is refused,
/// for each kind of table and each group of faults, and compares the result with the table's
/// guarantees.
@Command(
        name = "matrix",
        description =
                "Shows whether each level holds or is refused, by kind of table and of fault.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = ExitCode.USAGE,
        footer = {
            "",
            "A cell shows how many reads were answered, and how many by the leader alone.",
            "A negative control goes beyond the guarantees, and must be violated.",
            "Exit codes: 0 every cell matches the guarantees, 1 not, 64 wrong usage."
        })
final class SimMatrixCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;
    @Mixin private ProtocolChoice choice = new ProtocolChoice();

    @Option(names = "--seeds", paramLabel = "N", description = "Runs per cell (default: 2).")
    private int seeds = 2;

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Parallel runs (default: the number of processors).")
    private int jobs = Runtime.getRuntime().availableProcessors();

    @Override
    public Integer call() {
        CommandSpec known = requireNonNull(spec, "picocli sets it");
        if (seeds < 1 || jobs < 1)
            throw new ParameterException(
                    known.commandLine(), "--seeds and --jobs must be at least 1");
        PrintWriter out = known.commandLine().getOut();
        List<String> wrong =
                LevelMatrix.run(
                        choice.protocols(),
                        seeds,
                        jobs,
                        line -> {
                            out.println(line);
                            out.flush();
                        });
        wrong.forEach(why -> out.println("GUARANTEE NOT MET: " + why));
        out.flush();
        return wrong.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
}
