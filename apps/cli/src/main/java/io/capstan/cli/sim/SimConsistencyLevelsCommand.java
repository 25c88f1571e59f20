package io.capstan.cli.sim;

import static java.util.Objects.requireNonNull;

import io.capstan.cli.common.ExitCode;
import io.capstan.sim.level.GuaranteesPage;
import io.capstan.sim.level.LevelLatencies;
import io.capstan.sim.level.LevelSeparation;
import io.capstan.sim.level.LevelSeparations;
import io.capstan.sim.run.NegativeControl;
import io.capstan.sim.swarm.SimulatedProtocol;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `capstan sim levels`: for each consistency level, shows a short history that it allows and the
/// next stronger level forbids, then the negative controls, and the cost of reads at each level.
@Command(
        name = "levels",
        description =
                "Shows for each consistency level a history that the next stronger one forbids, and"
                        + " the cost of reads.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = ExitCode.USAGE)
final class SimConsistencyLevelsCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;
    @Mixin private ProtocolChoice choice = new ProtocolChoice();

    @Option(
            names = "--rewrite",
            paramLabel = "PAGE",
            description = "Write the output into this page: docs/use/guarantees.md.")
    private @Nullable Path page;

    @Override
    public Integer call() throws IOException {
        if (page != null) {
            Files.writeString(page, GuaranteesPage.regenerate(Files.readString(page)));
            return ExitCode.OK;
        }
        PrintWriter out = requireNonNull(spec, "picocli sets it").commandLine().getOut();
        int wrong = 0;
        for (LevelSeparation contrast : LevelSeparations.of(choice.protocols())) {
            LevelSeparation.PlayedHistory played = contrast.play();
            if (!played.isSeparated()) wrong++;
            out.println(contrast + (played.isSeparated() ? "" : ": NOT CONFIRMED"));
            played.lines().forEach(line -> out.println("  " + line));
            out.println();
            out.flush();
        }
        for (SimulatedProtocol protocol : choice.protocols())
            for (NegativeControl control : NegativeControl.of(protocol))
                if (!show(control.run(), out)) wrong++;
        LevelLatencies.lines(choice.protocols()).forEach(out::println);
        out.flush();
        return wrong == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private static boolean show(NegativeControl.Finding finding, PrintWriter out) {
        finding.summary().forEach(out::println);
        finding.explanation().forEach(out::println);
        out.println();
        out.flush();
        return finding.isAsExpected();
    }
}
