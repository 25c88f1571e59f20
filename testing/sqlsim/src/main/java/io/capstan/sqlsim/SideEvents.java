package io.capstan.sqlsim;

import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.session.SideKeeper;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.FinalWrites;
import io.capstan.sqlsim.program.RestoredCredits;
import io.capstan.sqlsim.program.SideProgram;
import io.capstan.sqlsim.program.SqlRun;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/// What happens during the first of the [LongCuts] besides the cut. The seed chooses one [Kind].
///
/// Law, in the seeds without other faults: soon after that cut the side replays its commits, and a
/// node that has asked it for its progress still serves.
final class SideEvents {
    enum Kind {
        NONE,
        /// No event, but [FinalWrites] run throughout.
        FINAL_WRITES,
        /// The majority restores the database of [RestoredCredits] in place.
        RESTORE,
        /// The side restarts with its clock far ahead, and again with the right time.
        CLOCK_LEAP,
        /// The side's disk is full until well after the cut.
        FULL_DISK;

        /// Six seeds in a row have the same kind, so that it meets each choice of faults.
        static Kind of(long seed, boolean hasOperator) {
            List<Kind> turns = List.of(NONE, FINAL_WRITES, RESTORE, NONE, CLOCK_LEAP, FULL_DISK);
            return hasOperator ? NONE : turns.get(Math.floorMod(seed / 6, turns.size()));
        }
    }

    /// Nodes refuse writes with less free space.
    static final long KEEP_FREE_BYTES = 16 << 20;

    /// The network stays whole for so long after the cut.
    static final long CALM_MILLIS = 15_000;

    private static final long MILLI = 1_000_000;
    private static final long PROGRESS_MILLIS = 8_000;
    private static final long LEAP_MILLIS = 25_000;

    private final ExternalWorkload.Run simulation;
    private final World world;
    private final SqlNodes nodes;
    private final Kind kind;
    private final SqlRun run;
    private final RestoredCredits credits;
    private boolean isRestoring;

    SideEvents(ExternalWorkload.Run simulation, SqlRun run, SqlNodes nodes, Kind kind) {
        this.simulation = simulation;
        this.run = run;
        this.nodes = nodes;
        this.kind = kind;
        world = simulation.world();
        credits = new RestoredCredits(run);
        if (kind == Kind.FULL_DISK) run.expectFullDisks();
    }

    Optional<SideProgram> newProgram() {
        return switch (kind) {
            case FINAL_WRITES -> Optional.of(new FinalWrites(run));
            case RESTORE -> Optional.of(credits);
            case NONE, CLOCK_LEAP, FULL_DISK -> Optional.empty();
        };
    }

    boolean happen() {
        return kind != Kind.NONE && kind != Kind.FINAL_WRITES;
    }

    /// Its replay may come first, and keeps the side tentative for longer.
    boolean haveSecondDatabase() {
        return kind == Kind.RESTORE;
    }

    boolean areOver() {
        return !isRestoring;
    }

    /// Call it once the schema exists.
    void prepare(Runnable then) {
        if (kind != Kind.RESTORE) then.run();
        else
            nodes.repeatUntilTrue(
                    process -> {
                        credits.backUp(process);
                        return true;
                    },
                    then);
    }

    /// The side at this place is tentative, and stays cut off for `millis`.
    void begin(int place, long millis) {
        world.logEvent(place, "during its cut: " + kind);
        SimNode node = world.node(place);
        switch (kind) {
            case NONE, FINAL_WRITES -> {}
            case RESTORE -> restoreAt(otherThan(place));
            case CLOCK_LEAP -> {
                restart(place, LEAP_MILLIS);
                after(millis - 3_000, () -> restart(place, 0));
            }
            case FULL_DISK -> {
                after(millis / 2, () -> node.devices().disk().reportFree(KEEP_FREE_BYTES / 2));
                after(millis + CALM_MILLIS, () -> node.devices().disk().reportFree(Long.MAX_VALUE));
            }
        }
        if (simulation.config().faultKinds().isEmpty())
            after(millis + SideKeeper.REJOINED.toMillis(), () -> requireProgress(place));
    }

    private int otherThan(int place) {
        return place % world.options().nodes() + 1;
    }

    /// A restore that has failed keeps its database closed.
    private void restoreAt(int place) {
        isRestoring = true;
        nodes.onNode(
                nodes.processAt(place),
                process -> {
                    credits.restore(process);
                    isRestoring = false;
                },
                () -> {
                    if (isRestoring) after(500, () -> restoreAt(place));
                });
    }

    private void restart(int place, long offsetMillis) {
        nodes.processAt(place).ifPresent(process -> process.kill(true));
        world.node(place).clock().setOffset(offsetMillis);
    }

    /// On a slow network the replay can take longer than the calm.
    private void requireProgress(int place) {
        askWaiting(place, before -> after(PROGRESS_MILLIS, () -> requireFewer(place, before)));
    }

    private void requireFewer(int place, long before) {
        askWaiting(
                place,
                now -> {
                    if (now > 0 && now >= before && !haveSecondDatabase())
                        report(now + " commits of the side still wait");
                });
    }

    private void askWaiting(int place, LongConsumer then) {
        nodes.onNode(
                nodes.processAt(otherThan(place)),
                process -> {
                    try {
                        var connection =
                                new SqlConnection(process, SqlLoad.DATABASE, 0, true, _ -> {});
                        List<Long> waiting =
                                connection
                                        .execute(
                                                "SELECT coalesce(sum(waiting), 0) FROM capstan_sides")
                                        .numbers();
                        connection.execute("SELECT count(*) FROM accounts");
                        connection.close();
                        then.accept(waiting.getFirst());
                    } catch (SqlException failure) {
                        report(process.nodeName() + " does not serve: " + failure.getMessage());
                    }
                },
                () -> {});
    }

    private void report(String story) {
        simulation.violations().report(ViolationCollector.LIVENESS, story);
    }

    private void after(long millis, Runnable step) {
        world.scheduler().at(world.now() + millis * MILLI, step);
    }
}
