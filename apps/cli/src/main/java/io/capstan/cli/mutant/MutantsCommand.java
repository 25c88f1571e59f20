package io.capstan.cli.mutant;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.mutation.InvalidMutant;
import io.capstan.mutation.Mutant;
import io.capstan.mutation.MutantResult;
import io.capstan.mutation.MutantRunner;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `capstan mutants`: breaks one rule of Capstan at a time, and shows which law of the simulator
/// catches it.
///
/// A mutant's recorded seed is only a hint: if it misses, other seeds are searched. A mutant that
/// survives or cannot run is a failure. The last line counts: `14 passed, 2 failed`.
@Command(
        name = "mutants",
        description =
                "Breaks one rule at a time in a copy of the sources, and shows which law catches"
                        + " it.",
        mixinStandardHelpOptions = true)
public final class MutantsCommand implements Callable<Integer> {
    private static final int RULE_WIDTH = 56;
    private static final int SEARCHED_SEEDS = 300;
    private static final String ROW = "%-30s %-" + RULE_WIDTH + "s  %-26s %6s %6s%n";

    /// A mutant may loop forever. After this much processor time it counts as invalid, and its
    /// thread is abandoned. A limit on elapsed time would fail valid mutants on a busy machine.
    private static final Duration REPLAY_LIMIT = Duration.ofMinutes(2);

    private static final Duration SEARCH_LIMIT = Duration.ofMinutes(15);

    private final Terminal terminal;
    private final Path root;

    @Parameters(paramLabel = "NAME", description = "The mutants to run (default: all).")
    private List<String> names = List.of();

    @Option(
            names = "--recorded",
            description = "Only replay the recorded seeds; search no others if they miss.")
    private boolean recorded;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description =
                    "Search seeds 1 to N instead, and print the median number of seeds per catch.")
    private long seeds;

    @Option(
            names = "--record",
            description =
                    "Write the seed that catches a mutant into its file, as a hint for the next run.")
    private boolean record;

    @Option(
            names = "--invariants-off",
            description =
                    "Ignore invariants: only laws that clients can observe may catch a mutant.")
    private boolean invariantsOff;

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Mutants to run in parallel (default: the number of processors).")
    private int jobs = Runtime.getRuntime().availableProcessors();

    public MutantsCommand(Terminal terminal, Path root) {
        this.terminal = terminal;
        this.root = root;
    }

    @Override
    public Integer call() throws Exception {
        if (seeds < 0
                || jobs < 1
                || (record ? 1 : 0) + (recorded ? 1 : 0) + (seeds > 0 ? 1 : 0) > 1)
            return refuseOptions();
        List<Path> files = files();
        if (files.isEmpty()) return reportNoMutants();
        terminal.out()
                .printf(Locale.ROOT, ROW, "mutant", "broken rule", "caught by", "seed", "median");
        terminal.out().flush();
        int failed = 0;
        try (var workers = Executors.newFixedThreadPool(jobs)) {
            List<Future<Row>> rows =
                    files.stream().map(file -> workers.submit(() -> row(file))).toList();
            for (Future<Row> row : rows) failed += print(row.get());
        }
        terminal.out().printf(Locale.ROOT, "%d passed, %d failed%n", files.size() - failed, failed);
        return failed == 0 ? ExitCode.OK : ExitCode.FAILED;
    }

    /// One line of the table.
    private record Row(String name, String rule, MutantResult trial) {}

    private List<Path> files() throws IOException {
        Path folder = root.resolve("testing/mutants");
        if (!Files.isDirectory(folder)) return List.of();
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(file -> file.toString().endsWith(".patch"))
                    .filter(file -> names.isEmpty() || names.contains(name(file)))
                    .sorted()
                    .toList();
        }
    }

    private int refuseOptions() {
        terminal.err()
                .println(
                        "capstan mutants: use only one of --recorded, --seeds N (at least 1) and"
                                + " --record, and --jobs of at least 1");
        return ExitCode.USAGE;
    }

    private int reportNoMutants() {
        terminal.err()
                .println(
                        "capstan mutants: there is no mutant "
                                + (names.isEmpty() ? "" : names + " ")
                                + "in "
                                + root.resolve("testing/mutants")
                                + "; mutants are files NAME.patch there");
        terminal.out().println("0 passed, 1 failed");
        return ExitCode.FAILED;
    }

    private Row row(Path file) throws IOException, InterruptedException {
        String text = Files.readString(file);
        try {
            Mutant mutant = Mutant.parse(name(file), text);
            if (invariantsOff) mutant = mutant.withInvariantsOff();
            MutantResult trial = runWithTimeout(limit(), runner(mutant));
            if (record && trial instanceof MutantResult.Caught caught) {
                Files.writeString(file, Mutant.withSeed(text, caught.seed()));
            }
            return new Row(mutant.name(), mutant.rule(), trial);
        } catch (InvalidMutant e) {
            return new Row(
                    name(file), "", new MutantResult.Invalid(String.valueOf(e.getMessage())));
        }
    }

    private Callable<MutantResult> runner(Mutant mutant) {
        var trials = MutantRunner.of(root);
        if (recorded) return () -> trials.replay(mutant);
        if (seeds > 0)
            return () -> trials.search(mutant, 1, seeds, MutantRunner.CATCHES_FOR_MEDIAN);
        return () -> trials.findSeed(mutant, SEARCHED_SEEDS);
    }

    private Duration limit() {
        return recorded ? REPLAY_LIMIT : SEARCH_LIMIT;
    }

    private static MutantResult runWithTimeout(Duration limit, Callable<MutantResult> trial)
            throws InterruptedException {
        var task = new FutureTask<MutantResult>(trial);
        Thread thread = Thread.ofPlatform().daemon().name("mutant").start(task);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        while (!thread.join(Duration.ofSeconds(1))) {
            if (threads.getThreadCpuTime(thread.threadId()) > limit.toNanos())
                return new MutantResult.Invalid(
                        "did not finish within " + limit.toSeconds() + " s of processor time");
        }
        try {
            return task.get();
        } catch (ExecutionException e) {
            return new MutantResult.Invalid("failed: " + e.getCause());
        }
    }

    /// Prints one line; returns 1 if it is a failure, otherwise 0.
    private int print(Row row) {
        var found = new ArrayList<String>();
        String aside = "";
        int failed =
                switch (row.trial()) {
                    case MutantResult.Caught caught -> {
                        found.addAll(
                                List.of(
                                        caught.law(),
                                        "" + caught.seed(),
                                        seeds > 0 ? "" + caught.median() : "-"));
                        aside = caught.otherLaws();
                        yield 0;
                    }
                    case MutantResult.Survived survived -> {
                        aside = survived.otherLaws();
                        found.addAll(
                                List.of(
                                        "NOT CAUGHT",
                                        survived.fromSeed() + ".." + survived.toSeed(),
                                        "-"));
                        yield 1;
                    }
                    case MutantResult.Unrecorded unrecorded -> {
                        found.addAll(List.of("FAILED: no seed is recorded; use --record", "", ""));
                        yield 1;
                    }
                    case MutantResult.Invalid invalid -> {
                        found.addAll(List.of("FAILED: " + invalid.why(), "", ""));
                        yield 1;
                    }
                };
        terminal.out()
                .printf(
                        Locale.ROOT,
                        ROW,
                        row.name(),
                        shortened(row.rule()),
                        found.get(0),
                        found.get(1),
                        found.get(2));
        if (!aside.isEmpty()) terminal.out().println("    also caught by other laws: " + aside);
        terminal.out().flush();
        return failed;
    }

    private static String shortened(String rule) {
        return rule.length() <= RULE_WIDTH ? rule : rule.substring(0, RULE_WIDTH - 1) + "…";
    }

    private static String name(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.substring(0, name.length() - ".patch".length());
    }
}
