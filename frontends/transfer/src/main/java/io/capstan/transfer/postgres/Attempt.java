package io.capstan.transfer.postgres;

import io.capstan.transfer.postgres.Step.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// Takes a migration from wherever its [Checkpoint] is to its goal, until something fails. Every
/// step can be repeated, so a lost connection and a crash are the same case.
final class Attempt {
    private static final Duration FOLLOW_INTERVAL = Duration.ofMillis(500);

    /// The longer a snapshot waits for the target, the likelier a `TRUNCATE` spoils it.
    private static final Duration LAG_BEFORE_COMPARISON = Duration.ofSeconds(5);

    private final Sessions sessions;
    private final Checkpoint checkpoint;
    private final Migration.Options options;
    private final Progress progress;
    private final SourceDatabase source;
    private final TableWorkers workers;

    Attempt(
            Sessions sessions,
            Checkpoint checkpoint,
            SourceDatabase source,
            Migration.Options options,
            Progress progress) {
        this.sessions = sessions;
        this.checkpoint = checkpoint;
        this.source = source;
        this.options = options;
        this.progress = progress;
        workers =
                new TableWorkers(
                        sessions,
                        options.jobs(),
                        progress,
                        () -> {
                            checkpoint.requireLatestRun();
                            source.checkSchemaIfDue();
                        });
    }

    /// Afterwards the target has the whole schema, and the rows of a recent moment.
    void copy() {
        progress.show(() -> "waiting for the source's open transactions to end");
        if (checkpoint.position() == 0) checkpoint.setPosition(source.publication().createSlot());
        source.publication().requireChangesFrom(checkpoint.position());
        copyTables();
        checkpoint.runSteps(Stage.AFTER_COPY, progress);
        try (ChangeFollower follower = newFollower()) {
            follower.catchUp();
        }
        checkpoint.runSteps(Stage.CAUGHT_UP, progress);
    }

    private void copyTables() {
        Set<Long> copied = checkpoint.copies().keySet();
        List<SourceTable> tables =
                source.tablesWithRows().stream()
                        .filter(table -> !copied.contains(table.oid()))
                        .toList();
        var rowsDone = new AtomicLong();
        workers.run(
                tables,
                _ -> progress.showRows("copying", rowsDone, tables),
                (table, from, to, position) -> {
                    long rows = new TableCopy(table, to, checkpoint).run(from, position, rowsDone);
                    progress.say("copied " + table.name() + ": " + SqlText.count(rows, "row"));
                });
    }

    /// The source's writers go on, while the target stays at the position of the snapshot.
    void compare() {
        try (ChangeFollower follower = newFollower()) {
            follower.approach(LAG_BEFORE_COMPARISON);
        }
        List<SourceTable> tables = source.tablesWithRows();
        var rowsDone = new AtomicLong();
        Queue<String> differences = new ConcurrentLinkedQueue<>();
        workers.run(
                tables,
                snapshot -> {
                    try (ChangeFollower follower = newFollower()) {
                        follower.advanceTo(snapshot);
                    }
                    progress.showRows("comparing", rowsDone, tables);
                },
                (table, from, to, _) ->
                        difference(table, from, to, rowsDone).ifPresent(differences::add));
        checkpoint.requireLatestRun();
        differences.forEach(difference -> progress.say("different: " + difference));
        if (!differences.isEmpty())
            throw new MigrationFailure(
                    "the rows differ in "
                            + SqlText.count(differences.size(), "table")
                            + ". "
                            + Migration.START_AGAIN);
        progress.say(
                "equal: "
                        + SqlText.count(rowsDone.get(), "row")
                        + " in "
                        + SqlText.count(tables.size(), "table"));
    }

    private static Optional<String> difference(
            SourceTable table, Session from, Session to, AtomicLong rowsDone) {
        Optional<String> found =
                new TableComparison(table, table.allColumns()).difference(from, to, rowsDone);
        if (found.isEmpty() || table.generated().isEmpty()) return found;
        return new TableComparison(table, table.columns())
                .difference(from, to, new AtomicLong())
                .or(() ->
                        found.map(text ->
                                text
                                        + ". Only generated columns differ; --no-compare accepts what Capstan computes"));
    }

    /// Ends only by failing.
    void follow(Runnable onCaughtUp) {
        try (ChangeFollower follower = newFollower()) {
            follower.catchUp();
            progress.say("following: to end the migration, run the same command with --switch");
            while (true) {
                onCaughtUp.run();
                Progress.pause(FOLLOW_INTERVAL);
                follower.catchUp();
            }
        }
    }

    /// See [Switchover#run].
    long switchOver(Sequences sequences, Runnable checkRights, WriteFence.State closed) {
        try (ChangeFollower follower = newFollower()) {
            return new Switchover(source, follower, sequences, checkRights, options.maxPause())
                    .run(sessions, closed, progress);
        }
    }

    private ChangeFollower newFollower() {
        return new ChangeFollower(sessions, checkpoint, source, progress);
    }
}
