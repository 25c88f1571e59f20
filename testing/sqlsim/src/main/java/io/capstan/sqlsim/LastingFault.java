package io.capstan.sqlsim;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.node.link.LinkFault;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.Program;
import io.capstan.sqlsim.program.SqlAttempt;
import io.capstan.sqlsim.program.SqlRun;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// One fault of the network that does not end, while each node that serves SQL runs transfers over
/// several shards. In some runs a node also restarts behind it.
///
/// Laws
/// 1. No node that reaches a majority goes [#MAX_GAP_SECONDS] without a commit.
/// 2. The status names a link that is cut or drops large packets, and no link that works.
final class LastingFault {
    static final String SPLIT_ACCOUNTS = "ALTER TABLE accounts SPLIT AT VALUES (2), (4)";

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final int MAX_GAP_SECONDS = 15;
    private static final int WARM_UP_SECONDS = 5;
    private static final int FAULT_SECONDS = 34;
    private static final int PACKET_BYTES = 1_200;
    private static final double RUNS_WITH_RESTART = 0.4;

    enum Shape implements CoverageMark {
        ISOLATED_NODE,
        CUT_LINK,
        CUT_DIRECTION,
        SILENT_CONNECTION,
        /// With three nodes nobody can relay then: only a new connection helps.
        SILENT_CONNECTION_BESIDE_ISOLATED_NODE,
        BRIDGE,
        RING,
        LARGE_PACKETS
    }

    private final ExternalWorkload.Run simulation;
    private final World world;
    private final Randomness random;
    private final SqlRun run;
    private final SqlNodes nodes;
    private final Program bank;
    private final Shape shape;

    /// The places that serve SQL, in the roles that the seed gives them.
    private final int first;

    private final int second;
    private final int third;

    /// For each place that must serve, when it has last committed.
    private final SortedMap<Integer, Long> servedNanos = new TreeMap<>();

    private int busyClients = SqlNodes.SERVING_NODES;
    private boolean isOver;

    LastingFault(ExternalWorkload.Run simulation, SqlRun run, SqlNodes nodes, Program bank) {
        this.simulation = simulation;
        this.run = run;
        this.nodes = nodes;
        this.bank = bank;
        world = simulation.world();
        random = run.random();
        shape = Shape.values()[Math.floorMod(simulation.config().seed(), Shape.values().length)];
        List<Integer> places = new ArrayList<>(List.of(1, 2, 3));
        first = places.remove(/* index */ random.below(3));
        second = places.remove(/* index */ random.below(2));
        third = places.getFirst();
    }

    /// `done` runs when the network works again and all clients have stopped.
    void start(Runnable done) {
        for (int place : List.of(first, second, third)) transferSoon(place, done);
        after(WARM_UP_SECONDS * SECOND, this::begin);
    }

    private void transferSoon(int place, Runnable done) {
        if (isOver) {
            if (--busyClients == 0) done.run();
            return;
        }
        Runnable next = () -> transferSoon(place, done);
        after(
                random.below(SECOND),
                () ->
                        nodes.processAt(place)
                                .ifPresentOrElse(
                                        process ->
                                                process.startThread(
                                                        0, () -> transfer(process, place), next),
                                        next));
    }

    private void transfer(SqlProcess process, int place) {
        try {
            if (nodes.transact(process, bank::run) == OperationOutcome.OK)
                servedNanos.replace(place, world.now());
        } catch (SqlException failure) {
            if (!SqlAttempt.isTemporary(failure, run)) throw failure;
        }
    }

    private void begin() {
        for (int place : List.of(first, second, third)) servedNanos.put(place, world.now());
        for (Fault fault : faults()) {
            world.logEvent(0, "lasting: " + fault);
            var _ = world.beginOnNetwork(fault);
            if (fault.kind() == FaultKind.PARTITION) servedNanos.remove(fault.target());
        }
        if (random.chance(RUNS_WITH_RESTART))
            after(
                    (MAX_GAP_SECONDS + 1) * SECOND,
                    () -> world.node(first).crash(FaultKind.CRASH, 0, 300 * MILLI));
        for (int seconds = MAX_GAP_SECONDS; seconds < FAULT_SECONDS; seconds++)
            after(seconds * SECOND, this::checkService);
        after(FAULT_SECONDS * SECOND, this::end);
    }

    private List<Fault> faults() {
        List<Integer> pair = List.of(first, second);
        Fault isolation = fault(FaultKind.PARTITION, List.of(third), 0);
        Fault silence = fault(FaultKind.SILENT_CONNECTION, pair, random.below(2));
        return switch (shape) {
            case ISOLATED_NODE -> List.of(isolation);
            case CUT_LINK -> List.of(fault(FaultKind.CUT_LINK, pair, 0));
            case CUT_DIRECTION -> List.of(fault(FaultKind.CUT_LINK, pair, 1));
            case SILENT_CONNECTION -> List.of(silence);
            case SILENT_CONNECTION_BESIDE_ISOLATED_NODE -> List.of(silence, isolation);
            case BRIDGE -> List.of(fault(FaultKind.BRIDGE, List.of(first), third));
            case RING ->
                    List.of(
                            fault(
                                    FaultKind.RING,
                                    world.nodes().stream().map(SimNode::place).toList(),
                                    0));
            case LARGE_PACKETS -> List.of(fault(FaultKind.LARGE_PACKETS, pair, PACKET_BYTES));
        };
    }

    private Fault fault(FaultKind kind, List<Integer> targets, long parameter) {
        return new Fault(world.now(), kind, targets, FAULT_SECONDS * SECOND, parameter);
    }

    private void checkService() {
        servedNanos.forEach((place, nanos) -> {
            if (world.now() - nanos >= MAX_GAP_SECONDS * SECOND)
                report(
                        "the node in place "
                                + place
                                + " has committed no transfer for "
                                + MAX_GAP_SECONDS
                                + " s");
        });
    }

    private void end() {
        switch (shape) {
            case CUT_LINK, CUT_DIRECTION, BRIDGE -> requireShown(List.of(LinkFault.Kind.CUT));
            case LARGE_PACKETS -> requireShown(List.of(LinkFault.Kind.DROPS_LARGE_PACKETS));
            case ISOLATED_NODE, SILENT_CONNECTION, SILENT_CONNECTION_BESIDE_ISOLATED_NODE ->
                    requireShown(List.of());
            case RING -> {}
        }
        simulation.marks().accept(shape);
        isOver = true;
        world.heal();
    }

    private void requireShown(List<LinkFault.Kind> expected) {
        List<LinkFault.Kind> shown =
                world.node(first).status().orElseThrow().peers().stream()
                        .filter(peer -> peer.id().equals(world.node(second).id()))
                        .flatMap(peer -> peer.linkFault().stream())
                        .map(LinkFault::kind)
                        .toList();
        if (!shown.equals(expected))
            report("the status shows " + shown + " for the link instead of " + expected);
    }

    private void report(String what) {
        simulation
                .violations()
                .report(
                        ViolationCollector.LIVENESS,
                        "under a lasting "
                                + shape
                                + " of the places "
                                + List.of(first, second, third)
                                + ", "
                                + what);
    }

    private void after(long nanos, Runnable action) {
        world.scheduler().at(world.now() + nanos, action);
    }
}
