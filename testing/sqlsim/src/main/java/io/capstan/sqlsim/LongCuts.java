package io.capstan.sqlsim;

import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.world.World;
import io.capstan.sql.session.SideKeeper;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.Bookkeeping;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Cuts sides off for so long that they commit tentatively, again and again. It also cuts them off
/// when their replay begins, and kills them then, during the cut, or as it begins.
///
/// Laws, in the seeds whose other faults leave the heartbeats alone
/// 1. A transaction is tentative only on a side that is cut off, or has just been. No election and
///    no slow disk suffices.
/// 2. Without other faults, a side that has settled serves again within 15 s of a cut, and of a
///    restart during it.
/// 3. A side's snapshot is not much older than a moment at which it was idle and had a majority.
final class LongCuts {
    /// They cause elections and overload.
    static final List<FaultKind> CALM_FAULTS =
            List.of(FaultKind.TRANSFER, FaultKind.SLOW_DISK, FaultKind.STALLED_STORE);

    private static final long MILLI = 1_000_000;
    private static final long SERVES_AFTER_MILLIS = 15_000;

    /// For the difference of the clocks, and the time that a query takes.
    private static final long MARGIN_MILLIS = 2_000;

    /// The operator's cluster has this node alone in a region.
    private static final int LONE_PLACE = 4;

    private final ExternalWorkload.Run simulation;
    private final World world;
    private final Randomness random;
    private final SqlNodes nodes;
    private final SideEvents events;
    private final boolean hasOperator;
    private BooleanSupplier isOver = () -> false;
    private List<Integer> alone = List.of();

    /// Until when each place may be tentative.
    private final Map<Integer, Long> excusedNanos = new TreeMap<>();

    /// When each place was last found idle while the network was whole, by its own clock.
    private final Map<Integer, Long> idleUnixMillis = new TreeMap<>();

    LongCuts(
            ExternalWorkload.Run simulation,
            Randomness random,
            SqlNodes nodes,
            SideEvents events,
            boolean hasOperator) {
        this.simulation = simulation;
        this.random = random;
        this.nodes = nodes;
        this.events = events;
        this.hasOperator = hasOperator;
        world = simulation.world();
    }

    void start(BooleanSupplier over) {
        isOver = over;
        after(
                random.between(1_500, 5_000),
                () -> cut(events.happen() ? chooseSides().subList(0, 1) : chooseSides(), true));
    }

    boolean isCut() {
        return !alone.isEmpty();
    }

    /// Sides that are cut off get half of the work.
    int busyPlace() {
        return isCut() && random.nextBoolean()
                ? random.pick(alone)
                : 1 + random.below(world.options().nodes());
    }

    /// With two of three nodes alone, no side has a majority.
    private List<Integer> chooseSides() {
        if (hasOperator) return List.of(LONE_PLACE);
        int first = 1 + random.below(world.options().nodes());
        return random.chance(0.6)
                ? List.of(first)
                : List.of(first, first % world.options().nodes() + 1);
    }

    private void cut(List<Integer> places, boolean isFirst) {
        alone = places;
        if (places.size() > 1) simulation.marks().accept(Bookkeeping.Mark.SEVERAL_SIDES_ALONE);
        List<Runnable> ends = new ArrayList<>();
        for (int place : places)
            ends.add(
                    world.beginOnNetwork(
                            new Fault(world.now(), FaultKind.PARTITION, List.of(place), 0, 0)));
        world.logEvent(0, "the sides at " + places + " are cut off");
        boolean hasEvent = isFirst && events.happen();
        boolean restarts = isFirst && !hasEvent && random.chance(0.3);
        boolean mustServe = isFirst && !hasOperator && simulation.config().faultKinds().isEmpty();
        long millis =
                random.between(16_000, 24_000)
                        + (restarts ? SERVES_AFTER_MILLIS + 1_000 : hasEvent ? 10_000 : 0);
        boolean hasMajority = 2 * places.size() < world.options().nodes() && !hasOperator;
        long graceMillis = events.haveSecondDatabase() ? 25_000 : 10_000;
        for (int place = 1; place <= world.options().nodes(); place++)
            if (places.contains(place) || !hasMajority)
                excusedNanos.put(place, world.now() + (millis + graceMillis) * MILLI);
        if (mustServe) after(SERVES_AFTER_MILLIS, () -> places.forEach(this::requireTentative));
        long eventMillis = SERVES_AFTER_MILLIS + 2_000;
        if (hasEvent)
            after(eventMillis, () -> events.begin(places.getFirst(), millis - eventMillis));
        if (restarts)
            killAfter(SERVES_AFTER_MILLIS + 1_000, places, Bookkeeping.Mark.RESTARTED_DURING_CUT);
        after(millis - 1_000, () -> places.forEach(this::requireRecentSnapshot));
        if (restarts && mustServe) after(millis - 500, () -> requireTentative(places.getFirst()));
        after(
                millis,
                () -> {
                    ends.forEach(Runnable::run);
                    alone = List.of();
                    world.logEvent(0, "the cut ends");
                    if (hasEvent) after(SideEvents.CALM_MILLIS, () -> cut(chooseSides(), false));
                    else disturbReplay(places);
                });
    }

    private void disturbReplay(List<Integer> places) {
        long replayMillis = SideKeeper.REJOINED.toMillis() + random.below(1_500);
        if (random.chance(0.25)) {
            after(
                    replayMillis,
                    () -> {
                        simulation.marks().accept(Bookkeeping.Mark.CUT_DURING_REPLAY);
                        cut(places, false);
                    });
            return;
        }
        if (random.chance(0.4))
            killAfter(replayMillis, places, Bookkeeping.Mark.KILLED_DURING_REPLAY);
        long cutMillis = replayMillis + random.between(2_000, 7_000);
        after(cutMillis - 500, () -> places.forEach(this::noteIfIdle));
        boolean startsIntoCut = random.chance(0.2);
        after(cutMillis, () -> cut(startsIntoCut ? places : chooseSides(), false));
        if (!startsIntoCut) return;
        killAfter(cutMillis, places, Bookkeeping.Mark.STARTED_INTO_CUT);
        if (random.nextBoolean())
            killAfter(cutMillis + 5_000, places, Bookkeeping.Mark.STARTED_INTO_CUT);
    }

    private void killAfter(long millis, List<Integer> places, Bookkeeping.Mark mark) {
        after(
                millis,
                () ->
                        nodes.processAt(places.getFirst())
                                .ifPresent(process -> {
                                    simulation.marks().accept(mark);
                                    process.kill(true);
                                }));
    }

    private void noteIfIdle(int place) {
        askOfOwnSide(
                place,
                "(extract(epoch FROM now()) * 1000)::int8",
                "idle",
                unixMillis -> {
                    if (!isCut()) idleUnixMillis.put(place, unixMillis);
                });
    }

    private void requireRecentSnapshot(int place) {
        long idleMillis = idleUnixMillis.getOrDefault(place, 0L);
        askOfOwnSide(
                place,
                "(extract(epoch FROM snapshot) * 1000)::int8",
                "tentative",
                baseMillis -> {
                    long lagMillis = idleMillis - baseMillis;
                    if (lagMillis > SideKeeper.MAX_BASE_LAG.toMillis() + MARGIN_MILLIS)
                        simulation
                                .violations()
                                .report(
                                        ViolationCollector.LEVELS,
                                        world.node(place).name()
                                                + " has gone back by "
                                                + lagMillis
                                                + " ms");
                });
    }

    /// `then` gets the number only if the side is in this state.
    private void askOfOwnSide(int place, String number, String state, Consumer<Long> then) {
        if (hasOperator || !CALM_FAULTS.containsAll(simulation.config().faultKinds())) return;
        String query =
                "SELECT "
                        + number
                        + " FROM capstan_sides WHERE state = '"
                        + state
                        + "' AND side = '"
                        + world.node(place).name()
                        + "'";
        nodes.onNode(
                nodes.processAt(place),
                process -> {
                    var connection = new SqlConnection(process, SqlLoad.DATABASE, 0, true, _ -> {});
                    connection.execute(query).numbers().forEach(then);
                    connection.close();
                },
                () -> {});
    }

    private void requireTentative(int place) {
        nodes.onNode(
                nodes.processAt(place),
                process -> {
                    var connection = new SqlConnection(process, SqlLoad.DATABASE, 0, true, _ -> {});
                    if (!connection
                            .execute("SELECT capstan_is_tentative()::int")
                            .numbers()
                            .contains(1L))
                        simulation
                                .violations()
                                .report(
                                        ViolationCollector.LIVENESS,
                                        process.nodeName() + " does not go on alone");
                    connection.close();
                },
                () -> {});
    }

    void foundTentative(SqlProcess process) {
        if (!CALM_FAULTS.containsAll(simulation.config().faultKinds())) return;
        if (excusedNanos.entrySet().stream()
                .noneMatch(place ->
                        process.runsOn(world.node(place.getKey()))
                                && world.now() < place.getValue()))
            simulation
                    .violations()
                    .report(
                            ViolationCollector.LEVELS,
                            process.nodeName() + " is tentative though it hears a majority");
    }

    private void after(long millis, Runnable step) {
        world.scheduler()
                .at(
                        world.now() + millis * MILLI,
                        () -> {
                            if (!isOver.getAsBoolean()) step.run();
                        });
    }
}
