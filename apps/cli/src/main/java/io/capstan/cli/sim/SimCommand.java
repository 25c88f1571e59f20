package io.capstan.cli.sim;

import static java.util.Objects.requireNonNull;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.common.Version;
import io.capstan.server.port.IoErrorText;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.run.Campaign;
import io.capstan.sim.run.CampaignOptions;
import io.capstan.sim.run.CampaignReport;
import io.capstan.sim.run.CoverageCheck;
import io.capstan.sim.run.DeterminismCheck;
import io.capstan.sim.run.ScenarioFile;
import io.capstan.sim.run.SeedRun;
import io.capstan.sim.run.Shrinker;
import io.capstan.sim.run.TextReport;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.simulation.SimulationResult;
import io.capstan.sim.trace.TraceFormatter;
import io.capstan.sim.trace.TraceHash;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan sim`: runs one simulated cluster per seed, and checks what their clients observed.
///
/// Exit codes: 0 all laws held and the campaign had enough coverage, 1 not, 2 a history could not
/// be checked, 64 wrong usage.
@Command(
        name = "sim",
        description = "Runs simulated clusters with faults, and checks what clients observed.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = ExitCode.USAGE,
        subcommands = {
            SimConsistencyLevelsCommand.class,
            SimMatrixCommand.class,
            SimOperatorCommand.class
        },
        footer = {
            "",
            "LIST contains kinds or groups of faults, separated by commas: network, process,",
            "disk, clock, change, partition, pause, crash, ... ('--faults help' lists all).",
            "Exit codes: 0 all laws held, 1 violated, 2 unknown, 64 wrong usage."
        })
public final class SimCommand implements Callable<Integer> {
    private static final int SHRINKING_RUNS = 120;

    @Spec private @Nullable CommandSpec spec;

    @Mixin private SimOptions flags = new SimOptions();

    @Option(
            names = "--json",
            description = "Print one JSON object per seed, then a summary object.")
    private boolean json;

    @Option(names = "--trace", description = "Print the events; for a single seed, or a scenario.")
    private boolean trace;

    @Option(names = "--reconcile", description = "Run each seed twice, and compare every event.")
    private boolean reconcile;

    @Option(
            names = "--scenario",
            paramLabel = "FILE",
            description = "Run a scenario instead, and compare its transcript; may be repeated.")
    private List<Path> scenarios = List.of();

    @Option(names = "--rewrite", description = "Write the scenario's actual output into its file.")
    private boolean rewrite;

    @Option(names = "--no-shrink", description = "Do not minimize the fault schedule of a failure.")
    private boolean noShrink;

    @Option(
            names = "--no-coverage",
            description =
                    "Do not fail if the seeds have covered too little, as a few may by chance.")
    private boolean noCoverage;

    private SimCommand() {}

    public static CommandLine with(Terminal terminal) {
        return new CommandLine(new SimCommand())
                .addSubcommand(new SimCampaignsCommand(terminal))
                .addSubcommand(new SimDetectionCommand(terminal))
                .addSubcommand(new SimStormCommand(terminal));
    }

    @Override
    public Integer call() {
        if (!scenarios.isEmpty()) return playScenarios();
        if (flags.isFaultListRequested()) return listFaults();
        if (flags.isPolicyListRequested()) return listPolicies();
        CampaignOptions options = flags.campaignOptions();
        if (trace || flags.changesPlan()) return runSeeds(options);
        if (reconcile) return reconcile(options);
        return campaign(options);
    }

    private int listFaults() {
        for (FaultKind kind : FaultKind.values())
            out().printf(
                            java.util.Locale.ROOT,
                            "%-8s %s%n",
                            kind.group().name().toLowerCase(java.util.Locale.ROOT),
                            kind.word());
        return ExitCode.OK;
    }

    private int listPolicies() {
        flags.protocol().policies().stream()
                .filter(policy -> !policy.isEmpty())
                .forEach(out()::println);
        return ExitCode.OK;
    }

    private int campaign(CampaignOptions options) {
        CampaignReport report = Campaign.run(options, this::printRun);
        List<String> missing = noCoverage ? List.of() : CoverageCheck.findGaps(report);
        if (json) out().println(JsonReport.of(report, Version.commit(), missing));
        else TextReport.summary(report, missing).forEach(out()::println);
        report.firstViolated().ifPresent(run -> explain(run.result()));
        report.unknown()
                .forEach(run ->
                        err().println(
                                        "seed "
                                                + run.seed()
                                                + ": unknown: "
                                                + run.result().unknown().orElse("")));
        if (!report.violated().isEmpty()) return ExitCode.FAILED;
        if (!report.unknown().isEmpty()) return ExitCode.UNKNOWN;
        return missing.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private void printRun(SeedRun run) {
        out().println(json ? JsonReport.of(run) : TextReport.line(run));
        out().flush();
    }

    private void explain(SimulationResult failing) {
        SimulationResult shrunk = noShrink ? failing : Shrinker.shrink(failing, SHRINKING_RUNS);
        PrintWriter to = json ? err() : out();
        TextReport.failure(failing, shrunk, flags.faults(), Version.commit()).forEach(to::println);
    }

    private int runSeeds(CampaignOptions options) {
        int code = ExitCode.OK;
        for (long seed = options.fromSeed(); seed <= options.toSeed(); seed++) {
            SimulationPlan plan = flags.plan(options, seed);
            Optional<TraceFormatter> lines =
                    trace ? Optional.of(new TraceFormatter(out()::println)) : Optional.empty();
            SeedRun run = Campaign.run(() -> Simulation.run(plan, TraceHash.hashOnly(), lines));
            SimulationResult result = run.result();
            printRun(run);
            if (result.unknown().isPresent() && code == ExitCode.OK) code = ExitCode.UNKNOWN;
            if (result.isViolated()) {
                code = ExitCode.FAILED;
                TextReport.failure(result, result, flags.faults(), Version.commit())
                        .forEach(out()::println);
            }
        }
        return code;
    }

    private int reconcile(CampaignOptions options) {
        int parted = 0;
        for (long seed = options.fromSeed(); seed <= options.toSeed(); seed++) {
            DeterminismCheck both = DeterminismCheck.run(flags.plan(options, seed));
            if (!both.isDeterministic()) parted++;
            out().println(
                            "seed "
                                    + seed
                                    + (both.isDeterministic()
                                            ? " is deterministic: " + both.firstHash()
                                            : " DIFFERS between two runs: "
                                                    + both.divergence().orElse("")));
            out().flush();
        }
        return parted == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private int playScenarios() {
        int code = ExitCode.OK;
        for (Path file : scenarios) if (scenario(file) != ExitCode.OK) code = ExitCode.FAILED;
        return code;
    }

    private int scenario(Path file) {
        try {
            ScenarioFile played = ScenarioFile.play(file);
            if (rewrite) {
                played.rewrite();
                return ExitCode.OK;
            }
            if (trace) out().println(played.scenario().actual());
            if (played.matchesTranscript()) {
                out().println(file + ": matches its transcript");
                return ExitCode.OK;
            }
            out().println(file + ": differs from its transcript");
            played.differences().forEach(out()::println);
            return ExitCode.FAILED;
        } catch (UncheckedIOException e) {
            throw usageError("cannot read " + file + ": " + IoErrorText.of(e));
        }
    }

    private ParameterException usageError(String message) {
        return new ParameterException(commandLine(), message);
    }

    private PrintWriter out() {
        return commandLine().getOut();
    }

    private PrintWriter err() {
        return commandLine().getErr();
    }

    private CommandLine commandLine() {
        return requireNonNull(spec, "picocli sets it").commandLine();
    }
}
