package io.capstan.sim.simulation;

import io.capstan.core.random.Randomness;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// The basic actions that the faults aimed at roles combine. Clients still reach both sides of a
/// partition.
final class FaultActions {
    static final long MILLI = 1_000_000;

    private final World world;
    private final ClientLoad workload;
    private final BooleanSupplier stopped;

    FaultActions(World world, ClientLoad workload, BooleanSupplier stopped) {
        this.world = world;
        this.workload = workload;
        this.stopped = stopped;
    }

    /// Whether all faults have been ended.
    boolean isStopped() {
        return stopped.getAsBoolean();
    }

    /// The shortest time without a leader before a voter starts an election.
    long electionTimeout() {
        return world.options().replication().electionTimeout().toNanos();
    }

    long heartbeatInterval() {
        return world.options().replication().heartbeatInterval().toNanos();
    }

    /// Logs that a fault has begun, and ends it after its duration.
    static void scheduleEnd(World world, Fault fault, Runnable end) {
        world.logEvent(0, "begins: " + fault);
        world.scheduler()
                .at(
                        world.now() + fault.durationNanos(),
                        () -> {
                            end.run();
                            world.logEvent(0, "ends: " + fault.kind().word());
                        });
    }

    /// Runs `action` after this delay, unless all faults have been ended before.
    void after(long nanos, Runnable action) {
        int generation = world.generation();
        world.scheduler()
                .at(
                        world.now() + nanos,
                        () -> {
                            if (!stopped.getAsBoolean() && generation == world.generation())
                                action.run();
                        });
    }

    /// Separates these places from the other nodes.
    void partition(List<Integer> side, long nanos) {
        begin(FaultKind.PARTITION, side, nanos, 0);
    }

    /// The same, until the time is over or the caller runs the result, whichever comes first.
    Runnable partitionUntilEnded(List<Integer> side, long nanos) {
        Fault fault = new Fault(world.now(), FaultKind.PARTITION, side, nanos, 0);
        Runnable end = world.beginOnNetwork(fault);
        boolean[] ended = new boolean[1];
        Runnable once =
                () -> {
                    if (!ended[0]) end.run();
                    ended[0] = true;
                };
        scheduleEnd(world, fault, once);
        return once;
    }

    /// Frames sent from one place to another from now on arrive after this delay at the earliest.
    void delayFrames(int from, int to, long nanos) {
        world.network().delayArrivalsUntil(from, to, world.now() + nanos);
    }

    /// Frames from and to this place arrive a second time after this delay.
    void repeatFrames(int place, long laterNanos, long nanos) {
        begin(FaultKind.REPEAT, List.of(place), nanos, laterNanos / MILLI);
    }

    /// This place receives no frames from other nodes, but they receive its own.
    void blockInbound(int place, long nanos) {
        begin(FaultKind.ONE_WAY, allBut(place), nanos, 0);
    }

    /// Separates `one` from all nodes but `bridge`.
    void bridgePartition(int one, int bridge, long nanos) {
        begin(FaultKind.BRIDGE, List.of(one), nanos, bridge);
    }

    private List<Integer> allBut(int place) {
        return IntStream.rangeClosed(1, world.options().nodes())
                .filter(other -> other != place)
                .boxed()
                .toList();
    }

    private void begin(FaultKind kind, List<Integer> targets, long nanos, long parameter) {
        Fault fault = new Fault(world.now(), kind, targets, nanos, parameter);
        scheduleEnd(world, fault, world.beginOnNetwork(fault));
    }

    /// Isolates the node in one direction or both, pauses it, or crashes it.
    void injectRandomFault(SimNode node, long nanos, Randomness random) {
        int calls = random.below(9);
        switch (random.below(5)) {
            case 0 -> node.crash(FaultKind.CRASH, calls, Math.max(nanos / 8, 10 * MILLI));
            case 1 -> node.pause(calls, nanos);
            case 2 -> blockInbound(node.place(), nanos);
            default -> partition(List.of(node.place()), nanos);
        }
    }

    /// Clients send requests right now, both to the new leader and to the old one.
    void burstNow(Randomness random) {
        after(0, workload::burst);
        bursts(2, 80 * MILLI, random);
    }

    /// Clients read the hot keys of the latest burst again.
    void rereads(int count, long nanos, Randomness random) {
        for (int i = 0; i < count; i++) after(random.below(nanos) + 1, workload::rereadHotKeys);
    }

    /// Starts this many bursts of requests, at random moments within the given time.
    void bursts(int count, long nanos, Randomness random) {
        for (int i = 0; i < count; i++) after(random.below(nanos) + 1, workload::burst);
    }
}
