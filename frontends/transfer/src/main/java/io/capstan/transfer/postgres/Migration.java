package io.capstan.transfer.postgres;

import static io.capstan.transfer.postgres.SqlText.literal;

import io.capstan.transfer.postgres.Step.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/// One run of the command that moves a PostgreSQL database to Capstan.
///
/// A migration makes a [Plan], creates a [Publication], copies each table from a [Snapshot], lets a
/// [ChangeFollower] apply the later changes, compares, and ends with a [Switchover]. All its state
/// is in the two databases: the [Checkpoint] and the [WriteFence], which have the same id. So any
/// run, on any machine, takes it over. See `docs/use/from-postgres.md`.
public final class Migration {
    /// Where a run ends.
    public enum Goal {
        CHECK,
        CATCH_UP,
        FOLLOW,
        SWITCH
    }

    /// `jobs` is how many tables are copied or compared at once.
    public record Options(
            Goal goal,
            List<String> skips,
            String pgDump,
            int jobs,
            boolean compares,
            Duration maxPause) {}

    static final String START_AGAIN =
            "To start again, run the command with --abort, and then move into an empty database.";

    /// After so many failures without catching up the run ends. It waits a second longer after
    /// each.
    private static final int MAX_RETRIES = 20;

    private final SourceAddress from;
    private final TargetAddress to;
    private final Options options;
    private final Progress progress;
    private final String run = UUID.randomUUID().toString();
    private boolean hasTakenOver;
    private boolean isPrepared;
    private boolean hasSwitched;
    private int retries;

    public Migration(SourceAddress from, TargetAddress to, Options options, Progress progress) {
        this.from = from;
        this.to = to;
        this.options = options;
        this.progress = progress;
    }

    /// Whether the source may still keep WAL for this migration.
    public boolean isUnderWay() {
        return hasTakenOver;
    }

    /// Throws a [MigrationFailure].
    public void run() {
        while (true) {
            try (var sessions = new Sessions(from, to);
                    Session source = sessions.source();
                    Session target = sessions.target()) {
                attempt(sessions, source, target);
                return;
            } catch (Checkpoint.TakenOver _) {
                hasTakenOver = false;
                String text = "another run of the command has taken over";
                if (options.goal() != Goal.FOLLOW) throw new MigrationFailure(text);
                progress.say(text);
                return;
            } catch (MigrationFailure e) {
                if (!hasTakenOver || !e.isTransient() || ++retries > MAX_RETRIES)
                    throw e.withNextStep();
                progress.say("trying again: " + e.getMessage());
                progress.show(() -> "connecting");
                Progress.pause(Duration.ofSeconds(retries));
            }
        }
    }

    private void attempt(Sessions sessions, Session source, Session target) {
        requireServers(source, target);
        var checkpoint = new Checkpoint(target, run);
        Optional<WriteFence.State> fence = new WriteFence(source).state();
        if (checkpoint.id().isEmpty()) {
            if (hasTakenOver && !hasSwitched) throw new Checkpoint.TakenOver();
            if (fence.isPresent()) {
                requireMovedHere(fence.get(), source, target);
                return;
            }
            Plan plan =
                    Plan.make(
                            sessions,
                            new SchemaDump(options.pgDump(), from),
                            new Skips(options.skips()),
                            progress);
            if (options.goal() == Goal.CHECK) return;
            progress.show(() -> "creating the tables");
            checkpoint.create(plan);
            hasTakenOver = true;
        }
        if (hasTakenOver) checkpoint.requireLatestRun();
        else takeOver(checkpoint, fence);
        if (fence.filter(WriteFence.State::isClosed).isPresent())
            finish(source, checkpoint, () -> "");
        else advance(sessions, source, target, fence.isPresent());
    }

    private static void requireServers(Session source, Session target) {
        String isCapstan = "EXISTS (SELECT 1 FROM pg_settings WHERE name = 'capstan.commit')";
        if (source.holds(isCapstan) || !target.holds(isCapstan))
            throw new MigrationFailure(
                    "--from must name a PostgreSQL server, and --to a Capstan cluster");
        if (source.number("SHOW server_version_num") < 140_000)
            throw new MigrationFailure(
                    "the source needs PostgreSQL 14 or later; move an older one with pg_dump");
    }

    /// Repeating a finished migration succeeds, unless its tables are no longer at the target.
    private void requireMovedHere(WriteFence.State fence, Session source, Session target) {
        if (!fence.isClosed())
            throw new MigrationFailure(
                    "the source is being moved to another database; name that in --to, or end that migration with --abort and without --to");
        if (!fence.movedTo().equals(to.name())
                || new WriteFence(source)
                        .guarded().stream()
                                .anyMatch(table ->
                                        target.holds(
                                                "to_regclass(" + literal(table) + ") IS NULL")))
            throw new MigrationFailure(
                    "the source was moved to "
                            + fence.movedTo()
                            + " before; --abort lets it take writes and move again");
        progress.say("switched: the database has moved already");
    }

    private void takeOver(Checkpoint checkpoint, Optional<WriteFence.State> fence) {
        if (options.goal() == Goal.CHECK)
            throw new MigrationFailure(
                    "a migration into "
                            + to
                            + " is under way; go on without --check, or end it with --abort");
        boolean isPublished = fence.isPresent() || checkpoint.position() > 0;
        if (isPublished && !checkpoint.id().equals(fence.map(WriteFence.State::migrationId)))
            throw new MigrationFailure(
                    "the migration into "
                            + to
                            + " has another source, or was aborted; name its source, or move into an empty database");
        checkpoint.skipSteps(
                new Skips(options.skips()).without(checkpoint.skips()), new Report(progress));
        checkpoint.takeOver();
        hasTakenOver = true;
        progress.say(
                "resuming: "
                        + SqlText.count(checkpoint.copies().size(), "table")
                        + " copied so far");
    }

    private void advance(Sessions sessions, Session source, Session target, boolean isPublished) {
        var checkpoint = new Checkpoint(target, run);
        String id = checkpoint.id().orElseThrow(Checkpoint.TakenOver::new);
        var database = new SourceDatabase(source, checkpoint);
        database.checkSchema();
        if (!isPublished && checkpoint.position() == 0) database.publish(id);
        var attempt = new Attempt(sessions, checkpoint, database, options, progress);
        try {
            if (!isPrepared) {
                attempt.copy();
                if (options.compares()) attempt.compare();
                checkpoint.runSteps(Stage.REFRESH, progress);
                isPrepared = true;
            }
            if (options.goal() == Goal.FOLLOW) attempt.follow(() -> retries = 0);
            if (options.goal() != Goal.SWITCH) return;
            Optional<SourceRights> rights = checkpoint.rights();
            Runnable checkRights =
                    () -> rights.ifPresent(first -> first.requireRevokedAlike(source, target));
            rights.ifPresent(
                    first -> first.reportLaterGrants(source, target, new Report(progress)));
            checkRights.run();
            long stoppedNanos =
                    attempt.switchOver(
                            new Sequences(source, target, checkpoint.skips()),
                            checkRights,
                            new WriteFence.State(id, to.name()));
            finish(
                    source,
                    checkpoint,
                    () ->
                            "; they were stopped for "
                                    + SqlText.seconds(
                                            Duration.ofNanos(System.nanoTime() - stoppedNanos)));
        } catch (MigrationFailure e) {
            sessions.close();
            if (!hasSwitched && e.isFromServer()) throwDeeperCause();
            throw e;
        }
    }

    /// A takeover or a schema change first shows as some failed statement.
    private void throwDeeperCause() {
        try (Session source = Sessions.connect(from);
                Session target = Sessions.connect(to)) {
            var checkpoint = new Checkpoint(target, run);
            if (checkpoint.id().isEmpty()) throw new Checkpoint.TakenOver();
            checkpoint.requireLatestRun();
            new SourceDatabase(source, checkpoint).checkSchema();
        }
    }

    private void finish(Session source, Checkpoint checkpoint, Supplier<String> pause) {
        hasSwitched = true;
        checkpoint.runSteps(Stage.AFTER_SWITCH, progress);
        progress.say(
                "switched: PostgreSQL refuses writes, and " + to + " takes them" + pause.get());
        if (checkpoint.hasSteps(Stage.REFRESH)) {
            progress.say("refreshing materialized views; they are current when this command ends");
            checkpoint.runSteps(Stage.REFRESH, progress);
        }
        new SourceLargeObjects(source, checkpoint.skips()).remind(progress);
        progress.show(() -> "removing the slot");
        new Publication(source).remove();
        checkpoint.remove();
        hasTakenOver = false;
        progress.say("removed the slot and the publication");
    }
}
