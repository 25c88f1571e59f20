package io.capstan.cli.verify;

import io.capstan.cli.common.TextTable;
import io.capstan.sim.commit.CommitRun;
import io.capstan.sim.commit.CommitRun.Failure;
import io.capstan.sim.commit.CommitRun.Form;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// `capstan tour --commit`: runs three commit protocols under two faults, tells four of the runs,
/// and counts the verdicts of all.
final class CommitTour {
    private static final int SEEDS = 100;

    private record Case(Form form, Failure failure) {}

    private final long firstSeed;
    private final Consumer<String> out;
    private final Map<Case, List<CommitRun>> runs = new LinkedHashMap<>();

    CommitTour(long firstSeed, Consumer<String> out) {
        this.firstSeed = firstSeed;
        this.out = out;
    }

    /// Returns whether Capstan's protocol has ended every commit, and split none.
    boolean run() {
        out.accept(
                "A, B and C are shards with 100 each. One transaction moves 10 from A to B, and 10 from A to C.");
        out.accept(
                "All of it is simulated, and nothing is replicated. In the end a checker reads the balances.");
        for (Failure failure : Failure.values())
            for (Form form : Form.values())
                runs.put(
                        new Case(form, failure),
                        IntStream.range(0, SEEDS)
                                .mapToObj(i -> CommitRun.of(form, failure, firstSeed + i))
                                .toList());
        compare(
                Failure.COORDINATOR_DIES,
                Form.TEXTBOOK_2PC,
                CommitRun::isBlocked,
                Form.TEXTBOOK_3PC);
        compare(Failure.PARTITION, Form.TEXTBOOK_3PC, CommitRun::isSplit, Form.E3PC);
        summarize();
        return Stream.of(Failure.values())
                .flatMap(failure -> runsOf(Form.E3PC, failure).stream())
                .noneMatch(run -> run.isBlocked() || run.isSplit());
    }

    private List<CommitRun> runsOf(Form form, Failure failure) {
        return Objects.requireNonNull(runs.get(new Case(form, failure)));
    }

    /// Tells the first run in which one protocol goes wrong, and the same seed with the other.
    private void compare(
            Failure failure, Form weaker, Predicate<CommitRun> goesWrong, Form stronger) {
        runsOf(weaker, failure).stream()
                .filter(goesWrong)
                .findFirst()
                .ifPresent(run -> {
                    tell(weaker, failure, run);
                    tell(stronger, failure, CommitRun.of(stronger, failure, run.seed()));
                });
    }

    private void tell(Form form, Failure failure, CommitRun run) {
        out.accept("");
        out.accept(name(form) + ", " + name(failure) + " (seed " + run.seed() + ")");
        run.story().forEach(out);
        out.accept("  " + verdict(run));
    }

    private static String verdict(CommitRun run) {
        if (run.isBlocked())
            return "blocked: "
                    + String.join(", ", run.neverEnded())
                    + " cannot know the outcome. Their rows stay reserved until the coordinator returns.";
        String balances = "the balances are " + run.balances();
        if (run.isSplit())
            return "violated: "
                    + balances
                    + ", and their sum is not 300. Each side took the other for dead, and decided alone.";
        return "valid: "
                + balances
                + "."
                + (run.waitedDuringFault().isEmpty()
                        ? " No shard had to wait for the fault to end."
                        : " Without a majority, "
                                + String.join(", ", run.waitedDuringFault())
                                + " waited for the network.");
    }

    private void summarize() {
        TextTable table =
                new TextTable(
                        "FAULT", "PROTOCOL", "VALID", "VALID AFTER WAITING", "BLOCKED", "SPLIT");
        runs.forEach((each, its) ->
                table.row(
                        name(each.failure()),
                        name(each.form()),
                        count(its, run -> run.waitedDuringFault().isEmpty() && !run.isSplit()),
                        count(
                                its,
                                run ->
                                        !run.waitedDuringFault().isEmpty()
                                                && !run.isBlocked()
                                                && !run.isSplit()),
                        count(its, CommitRun::isBlocked),
                        count(its, CommitRun::isSplit)));
        out.accept("");
        out.accept(
                SEEDS
                        + " seeds from "
                        + firstSeed
                        + " on; a partition lasts "
                        + CommitRun.FAULT_SECONDS
                        + " s:");
        table.lines().forEach(out);
        out.accept("");
        out.accept(
                "commit=3pc is E3PC, and ran Capstan's own code here. Capstan's commit=2pc does not block like the");
        out.accept(
                "textbook's: a replicated shard holds its decision, and it waits only while that shard has no quorum.");
    }

    private static String count(List<CommitRun> runs, Predicate<CommitRun> which) {
        return Long.toString(runs.stream().filter(which).count());
    }

    private static String name(Form form) {
        return switch (form) {
            case TEXTBOOK_2PC -> "textbook 2PC";
            case TEXTBOOK_3PC -> "textbook 3PC";
            case E3PC -> "E3PC";
        };
    }

    private static String name(Failure failure) {
        return switch (failure) {
            case COORDINATOR_DIES -> "the coordinator dies";
            case PARTITION -> "a partition";
        };
    }
}
