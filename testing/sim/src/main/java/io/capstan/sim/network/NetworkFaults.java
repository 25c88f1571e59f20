package io.capstan.sim.network;

import io.capstan.core.port.Network.Priority;
import io.capstan.sim.clock.VirtualTime;
import io.capstan.sim.fault.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/// Begins and ends the faults of the network.
///
/// Partitions separate nodes only. Clients still reach both sides, because the interesting case is
/// an old leader that clients still use.
public final class NetworkFaults {
    private static final double PER_MILLE = 1e-3;
    private static final long MILLI = 1_000_000;

    private final SimNetwork network;
    private final VirtualTime time;
    private final int nodes;
    private final int places;

    /// Places 1 to `nodes` are nodes; the others, up to `places`, are clients.
    public NetworkFaults(SimNetwork network, VirtualTime time, int nodes, int places) {
        this.network = network;
        this.time = time;
        this.nodes = nodes;
        this.places = places;
    }

    /// Begins a network fault. The caller runs the result to end it.
    public Runnable begin(Fault fault) {
        double chance = fault.parameter() * PER_MILLE;
        long millis = fault.parameter() * MILLI;
        return switch (fault.kind()) {
            case DROP ->
                    onLinks(
                            linksOfTargets(fault),
                            l -> l.extraDrop += chance,
                            l -> l.extraDrop -= chance);
            case DUPLICATE ->
                    onLinks(
                            linksOfTargets(fault),
                            l -> l.extraDuplicate += chance,
                            l -> l.extraDuplicate -= chance);
            case REORDER ->
                    onLinks(
                            linksOfTargets(fault),
                            l -> l.jitterNanos += millis,
                            l -> l.jitterNanos -= millis);
            case DELAY ->
                    onLinks(
                            linksOfTargets(fault),
                            l -> l.extraDelayNanos += millis,
                            l -> l.extraDelayNanos -= millis);
            case CLOG -> clog(fault);
            case CORRUPT -> corrupt(fault, chance);
            case PARTITION -> cut(fault, (a, b) -> isTarget(fault, a) != isTarget(fault, b));
            case ONE_WAY -> cut(fault, (a, b) -> isTarget(fault, a) && !isTarget(fault, b));
            case BRIDGE ->
                    cut(
                            fault,
                            (a, b) ->
                                    a != fault.parameter()
                                            && b != fault.parameter()
                                            && isTarget(fault, a) != isTarget(fault, b));
            case REPEAT ->
                    onLinks(
                            linksOfTargets(fault),
                            l -> l.repeatNanos += millis,
                            l -> l.repeatNanos -= millis);
            case MUTE ->
                    onLinks(linksToClients(fault), l -> l.cut(fault.kind()), SimLink::removeCut);
            case RING -> cut(fault, (a, b) -> !areNeighbours(fault.targets(), a, b));
            case CUT_LINK ->
                    onLinks(
                            linksOfPair(fault, fault.parameter() == 0),
                            l -> l.cut(fault.kind()),
                            SimLink::removeCut);
            case SILENT_CONNECTION -> {
                Priority priority = fault.parameter() == 0 ? Priority.LIVENESS : Priority.DATA;
                yield onLinks(
                        linksOfPair(fault, false),
                        l -> l.silentConnections.put(priority, fault.kind()),
                        l -> l.silentConnections.remove(priority));
            }
            case LARGE_PACKETS ->
                    onLinks(
                            linksOfPair(fault, true),
                            l -> l.maxFrameBytes = fault.parameter(),
                            SimLink::passLargeFrames);
            case PAUSE,
                    SUSPEND,
                    CRASH,
                    POWER_LOSS,
                    WIPE,
                    TORN_WRITE,
                    ROT,
                    STORE_ROT,
                    SHORT_LOG,
                    RESTORE,
                    SLOW_DISK,
                    STALLED_DISK,
                    FULL_DISK,
                    FAILED_SYNC,
                    STALLED_STORE,
                    CLOCK_SKEW,
                    CLOCK_DRIFT,
                    CLOCK_JUMP,
                    ISOLATE_LEADER,
                    STALE_ACKS,
                    CRASH_BEFORE_VOTE_SYNC,
                    OLD_LEADER_RETURNS,
                    ISOLATE_VOTER,
                    PARTITION_DURING_TRANSFER,
                    HIT_NEW_LEADERS,
                    HIT_AT_MARK,
                    ISOLATE_LEADER_AND_LEARNERS,
                    PARTITION_JOINT_CONFIG,
                    LOSE_UNSYNCED_LOG,
                    SLOW_TRANSFER_TARGET,
                    STALE_SNAPSHOT,
                    LONG_ISOLATION,
                    RESTART_LOOP,
                    MEMBERSHIP,
                    TRANSFER,
                    CREATE_TABLE,
                    EQUIVOCATE,
                    FALSE_ANSWER,
                    FORGE_ANSWER,
                    REPLAY,
                    FORGE_MESSAGE,
                    CORRUPT_SNAPSHOT,
                    SILENCE,
                    SLOW_PRIMARY,
                    COLLUDE ->
                    throw new IllegalArgumentException(fault.kind() + " is not a network fault");
        };
    }

    private Runnable clog(Fault fault) {
        long until = time.nanos() + fault.durationNanos();
        return onLinks(
                linksOfTargets(fault),
                l -> l.clogUntil = Math.max(l.clogUntil, until),
                l -> {
                    if (l.clogUntil <= until) l.clogUntil = 0;
                });
    }

    private Runnable corrupt(Fault fault, double chance) {
        fault.targets().forEach(place -> network.addCorruptionChance(place, chance));
        return () -> fault.targets().forEach(place -> network.addCorruptionChance(place, -chance));
    }

    private Runnable cut(Fault fault, BiPredicate<Integer, Integer> cuts) {
        List<SimLink> links = new ArrayList<>();
        for (int a = 1; a <= nodes; a++) {
            for (int b = 1; b <= nodes; b++) {
                if (a != b && cuts.test(a, b)) links.add(network.link(a, b));
            }
        }
        return onLinks(links, l -> l.cut(fault.kind()), SimLink::removeCut);
    }

    private List<SimLink> linksOfPair(Fault fault, boolean bothDirections) {
        if (fault.targets().size() != 2)
            throw new IllegalArgumentException(fault.kind().word() + " needs two nodes");
        int one = fault.targets().getFirst();
        int other = fault.targets().getLast();
        return bothDirections
                ? List.of(network.link(one, other), network.link(other, one))
                : List.of(network.link(one, other));
    }

    /// The links from and to the targets, including those of clients.
    private List<SimLink> linksOfTargets(Fault fault) {
        List<SimLink> links = new ArrayList<>();
        for (int a = 1; a <= places; a++) {
            for (int b = 1; b <= places; b++) {
                if (a != b && (isTarget(fault, a) || isTarget(fault, b)))
                    links.add(network.link(a, b));
            }
        }
        return links;
    }

    private List<SimLink> linksToClients(Fault fault) {
        List<SimLink> links = new ArrayList<>();
        for (int from : fault.targets()) {
            for (int client = nodes + 1; client <= places; client++)
                links.add(network.link(from, client));
        }
        return links;
    }

    private static Runnable onLinks(
            List<SimLink> links, Consumer<SimLink> begin, Consumer<SimLink> end) {
        links.forEach(begin);
        return () -> links.forEach(end);
    }

    private static boolean isTarget(Fault fault, int place) {
        return fault.targets().contains(place);
    }

    private static boolean areNeighbours(List<Integer> circle, int a, int b) {
        int i = circle.indexOf(a);
        int j = circle.indexOf(b);
        if (i < 0 || j < 0) return false;
        int apart = Math.floorMod(i - j, circle.size());
        return apart == 1 || apart == circle.size() - 1;
    }
}
