package io.capstan.cli.sim;

import io.capstan.cli.common.ExitCode;
import io.capstan.operatorsim.OperationsTable;
import io.capstan.operatorsim.OperatorCampaign;
import io.capstan.operatorsim.application.Kind;
import io.capstan.server.port.IoErrorText;
import io.capstan.sim.run.Campaign;
import io.capstan.sim.run.SeedRun;
import io.capstan.sim.run.TextReport;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.trace.TraceFormatter;
import io.capstan.sim.trace.TraceHash;
import io.capstan.sim.world.SimLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `capstan sim operator`: spreads seeds over all kinds of table, or makes the table of operations.
@Command(
        name = "operator",
        description =
                "Runs an operator who grows, changes, saves, restores and recovers clusters with every kind of table.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = ExitCode.USAGE)
final class SimOperatorCommand implements Callable<Integer> {
    /// In a page, the table follows this line.
    private static final String MARKER = "<!-- The rest of this page is generated. -->\n\n";

    private record Run(Kind kind, long seed) {}

    @Spec private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            description =
                    "The seeds to run; each has one kind of table (default: one seed for each kind).")
    private @Nullable String seeds;

    @Option(
            names = "--kind",
            paramLabel = "NAME",
            split = ",",
            description = "Only these kinds of table.")
    private List<String> names = List.of();

    @Option(
            names = "--table",
            description =
                    "Do everything to each kind, without faults, and print what works. An empty cell fails.")
    private boolean makesTable;

    @Option(
            names = "--page",
            paramLabel = "FILE",
            description = "With --table: fail unless this page ends with the table.")
    private @Nullable Path page;

    @Option(names = "--rewrite", description = "Write the table into the page.")
    private boolean rewrite;

    @Option(names = "--trace", description = "Print the events; for a single seed.")
    private boolean trace;

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Seeds to run in parallel (default: the number of processors).")
    private int jobs = Runtime.getRuntime().availableProcessors();

    /// `sim campaigns` passes these to every campaign. This one neither shrinks nor counts
    /// operations.
    @SuppressWarnings("UnusedVariable")
    @Option(
            names = {"--no-shrink", "--no-coverage"},
            hidden = true)
    private boolean[] ignored = {};

    private int seedsWithSharedTurns;

    @Override
    public Integer call() {
        if (jobs < 1) throw usageError("--jobs must be at least 1");
        if (page != null && (!makesTable || !names.isEmpty()))
            throw usageError("--page needs --table, with all kinds");
        if (rewrite && page == null) throw usageError("--rewrite needs --page");
        var table = new OperationsTable(kinds());
        List<Run> runs = runs();
        int failed = 0;
        try (ExecutorService pool = Executors.newFixedThreadPool(trace ? 1 : jobs)) {
            Deque<CompletableFuture<SeedRun>> pending = new ArrayDeque<>();
            runs.forEach(
                    run -> pending.add(CompletableFuture.supplyAsync(() -> simulate(run), pool)));
            for (Run run : runs) {
                Optional<String> problem = await(run, pending.remove(), table);
                if (problem.isEmpty()) continue;
                failed++;
                print(
                        problem.get().indent(2)
                                + "  ./capstan sim operator --kind "
                                + run.kind().name()
                                + " --seeds "
                                + run.seed()
                                + (makesTable ? " --table" : "")
                                + " --trace");
            }
        }
        print(
                runs.size()
                        + " seeds: "
                        + failed
                        + " failed; "
                        + seedsWithSharedTurns
                        + " shared turns among loops; "
                        + table.emptyCells().size()
                        + " cells of the table were not reached");
        return (!makesTable || show(table)) && failed == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private List<Kind> kinds() {
        try {
            return names.isEmpty() ? Kind.ALL : names.stream().map(Kind::named).toList();
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }

    private List<Run> runs() {
        List<Kind> kinds = kinds();
        SeedRange range =
                SeedRange.parse(
                        Objects.requireNonNullElse(seeds, makesTable ? "1" : "1.." + kinds.size()),
                        spec.commandLine());
        List<Run> runs = new ArrayList<>();
        for (long seed = range.from(); seed <= range.to(); seed++)
            for (Kind kind :
                    makesTable ? kinds : List.of(kinds.get(Math.floorMod(seed - 1, kinds.size()))))
                runs.add(new Run(kind, seed));
        return runs;
    }

    private SeedRun simulate(Run run) {
        Optional<TraceFormatter> lines =
                trace ? Optional.of(new TraceFormatter(this::print)) : Optional.empty();
        return Campaign.run(() ->
                Simulation.run(
                        OperatorCampaign.plan(run.kind(), run.seed(), makesTable),
                        TraceHash.hashOnly(),
                        lines));
    }

    /// Returns why the run has failed.
    private Optional<String> await(
            Run run, CompletableFuture<SeedRun> pending, OperationsTable table) {
        try {
            SeedRun ended = pending.join();
            table.add(ended.result());
            if (ended.result()
                    .counters()
                    .marksReached()
                    .contains(SimLoops.Mark.STRIPES_SIDE_BY_SIDE)) seedsWithSharedTurns++;
            print(TextReport.line(ended) + "  " + run.kind().name());
            return ended.result()
                    .violation()
                    .map(found -> "violates " + found.invariant() + ": " + found.explanation())
                    .or(ended.result()::unknown);
        } catch (CompletionException _) {
            Throwable thrown = pending.exceptionNow();
            print("seed " + run.seed() + " has thrown  " + run.kind().name());
            return Optional.of(
                    thrown + " at " + Stream.of(thrown.getStackTrace()).limit(8).toList());
        }
    }

    private boolean show(OperationsTable table) {
        table.lines().forEach(this::print);
        table.emptyCells().forEach(cell -> print("EMPTY CELL: " + cell));
        return table.emptyCells().isEmpty()
                && (page == null || update(page, String.join("\n", table.lines()) + "\n"));
    }

    /// Returns whether the page has the table now.
    private boolean update(Path file, String table) {
        try {
            String text = Files.readString(file);
            if (!text.contains(MARKER))
                throw usageError(file + " lacks the line " + MARKER.strip());
            String current = text.substring(0, text.indexOf(MARKER)) + MARKER + table;
            if (rewrite) Files.writeString(file, current);
            else if (!text.equals(current))
                print(file + " is outdated; repeat the command with --rewrite");
            return rewrite || text.equals(current);
        } catch (IOException e) {
            throw usageError("cannot use " + file + ": " + IoErrorText.of(e));
        }
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    private ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
