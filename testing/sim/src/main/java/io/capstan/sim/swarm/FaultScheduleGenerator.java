package io.capstan.sim.swarm;

import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.FaultSchedule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Generates the schedule of faults from the seed of a configuration.
///
/// It decides the times without looking at the state of the cluster. During the run,
/// [io.capstan.sim.simulation.FaultInjector] decides what a fault meets and whether the cluster can
/// tolerate it at that moment.
public final class FaultScheduleGenerator {
    private static final long MILLI = 1_000_000;
    private static final long MICRO = 1_000;

    /// The earliest time of a fault: by then the cluster is bootstrapped and its tables exist.
    public static final long FIRST_MILLIS = 6_000;

    /// The mean time between two changes of the cluster.
    private static final long CHANGE_GAP_MILLIS = 2_000;

    /// The mean time between two faults of lying replicas; they often overlap.
    private static final long LIE_GAP_MILLIS = 1_200;

    private final SimulationConfig config;
    private final Randomness random;
    private final List<Fault> faults = new ArrayList<>();

    private FaultScheduleGenerator(SimulationConfig config) {
        this.config = config;
        this.random = new Randomness(config.seed()).stream("schedule");
    }

    public static FaultSchedule generate(SimulationConfig simulationConfig) {
        FaultScheduleGenerator draw = new FaultScheduleGenerator(simulationConfig);
        draw.addFaults(
                "faults",
                simulationConfig.faultGapMillis(),
                FaultKind.Group.NETWORK,
                FaultKind.Group.PROCESS,
                FaultKind.Group.DISK,
                FaultKind.Group.CLOCK);
        draw.addFaults("changes", CHANGE_GAP_MILLIS, FaultKind.Group.CHANGE);
        draw.addFaults("aimed", simulationConfig.roleFaultGapMillis(), FaultKind.Group.AIMED);
        draw.addFaults("lies", LIE_GAP_MILLIS, FaultKind.Group.BYZANTINE);
        return new FaultSchedule(draw.faults);
    }

    private void addFaults(String name, long gapMillis, FaultKind.Group... groups) {
        List<FaultKind.Group> of = List.of(groups);
        addFaults(
                random.stream(name),
                config.faultKinds().stream().filter(kind -> of.contains(kind.group())).toList(),
                gapMillis);
    }

    private void addFaults(Randomness draw, List<FaultKind> kinds, long gapMillis) {
        if (kinds.isEmpty()) return;
        long at = FIRST_MILLIS + draw.below(gapMillis);
        long end = FIRST_MILLIS + config.faultPeriodMillis();
        while (at < end) {
            faults.add(fault(draw, at * MILLI + draw.below(1_000) * MICRO, draw.pick(kinds)));
            at += gapMillis / 4 + draw.below(gapMillis * 3 / 2);
        }
    }

    private Fault fault(Randomness draw, long at, FaultKind kind) {
        return switch (kind) {
            case DROP ->
                    minorityFault(
                            draw, at, kind, duration(draw, 200, 4_000), draw.between(50, 400));
            case DUPLICATE ->
                    minorityFault(
                            draw, at, kind, duration(draw, 200, 4_000), draw.between(50, 500));
            case REORDER ->
                    minorityFault(draw, at, kind, duration(draw, 200, 4_000), draw.between(1, 200));
            case DELAY ->
                    minorityFault(draw, at, kind, duration(draw, 200, 3_000), draw.between(5, 400));
            case CLOG -> minorityFault(draw, at, kind, duration(draw, 50, 3_000), 0);
            case REPEAT ->
                    minorityFault(
                            draw, at, kind, duration(draw, 200, 4_000), draw.between(20, 4_000));
            case MUTE -> minorityFault(draw, at, kind, duration(draw, 100, 4_000), 0);
            case CORRUPT ->
                    minorityFault(
                            draw, at, kind, duration(draw, 100, 2_000), draw.between(10, 300));
            case PARTITION, ONE_WAY -> minorityFault(draw, at, kind, duration(draw, 300, 5_000), 0);
            case BRIDGE -> minorityFault(draw, at, kind, duration(draw, 300, 5_000), place(draw));
            case RING -> new Fault(at, kind, shuffledPlaces(draw), duration(draw, 300, 5_000), 0);
            case CUT_LINK, SILENT_CONNECTION -> linkFault(draw, at, kind, draw.below(2));
            case LARGE_PACKETS -> linkFault(draw, at, kind, draw.between(500, 1_500));
            case PAUSE -> nodeFault(draw, at, kind, duration(draw, 20, 4_000), portCall(draw));
            case CRASH -> nodeFault(draw, at, kind, duration(draw, 10, 3_000), portCall(draw));
            case POWER_LOSS -> new Fault(at, kind, List.of(), duration(draw, 10, 500), 0);
            case WIPE -> nodeFault(draw, at, kind, duration(draw, 100, 2_000), 0);
            case TORN_WRITE -> nodeFault(draw, at, kind, duration(draw, 10, 2_000), portCall(draw));
            case ROT, STORE_ROT, SHORT_LOG ->
                    nodeFault(draw, at, kind, duration(draw, 10, 1_000), 1 + draw.below(1_000));
            case RESTORE -> nodeFault(draw, at, kind, duration(draw, 2_000, 8_000), 0);
            case SLOW_DISK ->
                    nodeFault(draw, at, kind, duration(draw, 300, 4_000), draw.between(5, 300));
            case STALLED_DISK -> nodeFault(draw, at, kind, duration(draw, 500, 6_000), 0);
            case FULL_DISK -> nodeFault(draw, at, kind, duration(draw, 500, 4_000), 0);
            case FAILED_SYNC -> nodeFault(draw, at, kind, duration(draw, 500, 2_000), 0);
            case STALLED_STORE -> nodeFault(draw, at, kind, duration(draw, 50, 2_000), 0);
            case CLOCK_SKEW, CLOCK_JUMP ->
                    nodeFault(
                            draw,
                            at,
                            kind,
                            duration(draw, 500, 5_000),
                            offsetWithin(draw, config.clockErrorMillis()));
            case CLOCK_DRIFT ->
                    nodeFault(
                            draw,
                            at,
                            kind,
                            duration(draw, 500, 8_000),
                            offsetWithin(draw, config.maxDriftPpm()));
            case ISOLATE_LEADER,
                    PARTITION_DURING_TRANSFER,
                    STALE_ACKS,
                    CRASH_BEFORE_VOTE_SYNC,
                    OLD_LEADER_RETURNS ->
                    roleFault(draw, at, kind, duration(draw, 600, 5_000));
            case ISOLATE_VOTER -> roleFault(draw, at, kind, duration(draw, 800, 4_000));
            case SUSPEND -> roleFault(draw, at, kind, duration(draw, 200, 5_000));
            case HIT_NEW_LEADERS, HIT_AT_MARK ->
                    roleFault(draw, at, kind, duration(draw, 1_000, 8_000));
            case ISOLATE_LEADER_AND_LEARNERS, PARTITION_JOINT_CONFIG ->
                    roleFault(draw, at, kind, duration(draw, 1_500, 6_000));
            case LOSE_UNSYNCED_LOG -> roleFault(draw, at, kind, duration(draw, 2_000, 5_000));
            case STALE_SNAPSHOT -> roleFault(draw, at, kind, duration(draw, 2_000, 5_000));
            case SLOW_TRANSFER_TARGET -> roleFault(draw, at, kind, duration(draw, 1_200, 4_000));
            case LONG_ISOLATION -> roleFault(draw, at, kind, duration(draw, 4_000, 16_000));
            case RESTART_LOOP -> roleFault(draw, at, kind, duration(draw, 1_000, 5_000));
            case EQUIVOCATE,
                    FALSE_ANSWER,
                    FORGE_ANSWER,
                    REPLAY,
                    FORGE_MESSAGE,
                    SILENCE,
                    SLOW_PRIMARY ->
                    roleFault(draw, at, kind, duration(draw, 500, 6_000));
            case CORRUPT_SNAPSHOT, COLLUDE ->
                    roleFault(draw, at, kind, duration(draw, 4_000, 12_000));
            case MEMBERSHIP, TRANSFER -> nodeFault(draw, at, kind, 0, draw.below(1_000));
            case CREATE_TABLE -> new Fault(at, kind, List.of(), 0, 0);
        };
    }

    /// Mostly short, sometimes long.
    private static long duration(Randomness draw, long least, long most) {
        double skewed = draw.nextDouble() * draw.nextDouble();
        return (least + (long) (skewed * (most - least))) * MILLI;
    }

    /// The number of port calls after which a node is hit: mostly in the middle of a turn.
    private static long portCall(Randomness draw) {
        return draw.chance(0.3) ? 0 : 1 + draw.below(24);
    }

    private static long offsetWithin(Randomness draw, long most) {
        long drawn = draw.between(-most, most);
        return draw.chance(0.5) ? drawn : drawn < 0 ? -most : most;
    }

    private int place(Randomness draw) {
        return 1 + draw.below(config.nodes());
    }

    private Fault nodeFault(
            Randomness draw, long at, FaultKind kind, long duration, long parameter) {
        return new Fault(at, kind, List.of(place(draw)), duration, parameter);
    }

    /// Long enough that frames are often relayed, and sometimes a connection is replaced.
    private Fault linkFault(Randomness draw, long at, FaultKind kind, long parameter) {
        return new Fault(
                at,
                kind,
                shuffledPlaces(draw).subList(0, 2),
                duration(draw, 1_500, 9_000),
                parameter);
    }

    private static Fault roleFault(Randomness draw, long at, FaultKind kind, long duration) {
        return new Fault(at, kind, List.of(), duration, 1 + draw.below(1_000_000));
    }

    /// Targets a minority of the nodes, sometimes more.
    private Fault minorityFault(
            Randomness draw, long at, FaultKind kind, long duration, long parameter) {
        int minority = Math.max(1, (config.nodes() - 1) / 2);
        int most = draw.chance(0.8) ? minority : config.nodes() - 1;
        List<Integer> targets = shuffledPlaces(draw).subList(0, 1 + draw.below(most));
        return new Fault(at, kind, targets.stream().sorted().toList(), duration, parameter);
    }

    private List<Integer> shuffledPlaces(Randomness draw) {
        List<Integer> circle = new ArrayList<>();
        for (int place = 1; place <= config.nodes(); place++) circle.add(place);
        for (int i = circle.size() - 1; i > 0; i--) Collections.swap(circle, i, draw.below(i + 1));
        return circle;
    }
}
