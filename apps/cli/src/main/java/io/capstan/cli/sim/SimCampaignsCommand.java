package io.capstan.cli.sim;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan sim campaigns`: runs the [listed campaigns][CampaignVariant] in one JVM. Each line of
/// its output is the command that repeats that part. The last one counts: `14 passed, 2 failed`.
@Command(
        name = "campaigns",
        description = "Runs the first seed of every variant of the project's campaigns.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = ExitCode.USAGE)
final class SimCampaignsCommand implements Callable<Integer> {
    private static final int WHOLE_SEEDS_PER_FRESH_ONE = 10;

    private record Part(List<String> arguments, int exitCode, String output) {}

    private final Terminal terminal;

    @Parameters(paramLabel = "NAME", description = "The campaigns to run (default: all).")
    private List<String> names = List.of();

    @Option(
            names = "--whole",
            description = "Run all their seeds, and check what these have covered.")
    private boolean whole;

    @Option(
            names = "--fresh",
            description =
                    "Run seeds that the clock chooses; without --whole, a tenth as many as a whole run has.")
    private boolean fresh;

    /// A third of a separate run would go into compiling the simulator again.
    @Option(
            names = "--operations",
            paramLabel = "PAGE",
            description = "Also compare the table of operations with this page.")
    private @Nullable Path operationsPage;

    @Option(names = "--list", description = "Only print the commands.")
    private boolean list;

    SimCampaignsCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        List<CampaignVariant> all = CampaignVariant.all();
        List<String> known = all.stream().map(CampaignVariant::campaign).distinct().toList();
        for (String name : names) {
            if (known.contains(name)) continue;
            terminal.err()
                    .println(
                            "capstan sim campaigns: there is no campaign '"
                                    + name
                                    + "'; there are "
                                    + String.join(", ", known));
            return ExitCode.USAGE;
        }
        long first = fresh ? System.currentTimeMillis() : 1;
        List<List<String>> commands =
                all.stream()
                        .filter(variant -> names.isEmpty() || names.contains(variant.campaign()))
                        .map(variant -> variant.withSeeds(first, seedsOf(variant)))
                        .collect(Collectors.toCollection(ArrayList::new));
        if (operationsPage != null)
            commands.add(List.of("operator", "--table", "--page", operationsPage.toString()));
        if (!list) return runAll(commands);
        commands.forEach(command -> terminal.out().println(asTyped(command)));
        return ExitCode.OK;
    }

    private int seedsOf(CampaignVariant variant) {
        if (whole) return variant.seeds();
        return fresh ? Math.ceilDiv(variant.seeds(), WHOLE_SEEDS_PER_FRESH_ONE) : 1;
    }

    /// A command with several seeds uses all processors by itself.
    private int runAll(List<List<String>> commands) {
        int failed = 0;
        try (var threads =
                Executors.newFixedThreadPool(
                        whole || fresh ? 1 : Runtime.getRuntime().availableProcessors())) {
            for (var part :
                    commands.stream()
                            .map(command ->
                                    CompletableFuture.supplyAsync(() -> run(command), threads))
                            .toList()) if (!report(part.join())) failed++;
        }
        terminal.out().println((commands.size() - failed) + " passed, " + failed + " failed");
        return failed == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    private Part run(List<String> arguments) {
        var output = new StringWriter();
        var both = new PrintWriter(output, true);
        Stream<String> options =
                whole ? Stream.of("--no-shrink") : Stream.of("--no-shrink", "--no-coverage");
        int exitCode =
                SimCommand.with(new Terminal(both, both, false))
                        .setOut(both)
                        .setErr(both)
                        .execute(Stream.concat(arguments.stream(), options).toArray(String[]::new));
        return new Part(arguments, exitCode, output.toString());
    }

    private boolean report(Part part) {
        boolean passed = part.exitCode() == ExitCode.OK;
        if (!passed) terminal.out().print(part.output());
        terminal.out().println((passed ? "ok      " : "FAILED  ") + asTyped(part.arguments()));
        terminal.out().flush();
        return passed;
    }

    private static String asTyped(List<String> arguments) {
        return "./capstan sim " + String.join(" ", arguments);
    }
}
