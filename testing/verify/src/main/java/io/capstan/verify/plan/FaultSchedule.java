package io.capstan.verify.plan;

import io.capstan.core.random.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The faults of a run, by start time.
///
/// Invariants
/// 1. It depends only on seed, nodes, kinds and duration.
/// 2. Every requested kind occurs at least once ([#shortestDuration] gives the time that this
///    takes).
/// 3. Faults of one lane do not overlap, and all end [#FINAL_CALM_MILLIS] before the end of the
///    run.
public record FaultSchedule(List<PlannedFault> faults) {
    /// Maximum number of faults in a run; later in a longer run there are none.
    public static final int MAX_FAULTS = 2_000;

    /// Time without faults at the beginning, so that there is data to lose.
    static final long INITIAL_CALM_MILLIS = 1_500;

    /// Time without faults before the end of the run.
    static final long FINAL_CALM_MILLIS = 500;

    /// Maximum duration of a fault in the first round, in which every kind occurs once.
    private static final long FIRST_MILLIS = 1_500;

    /// Maximum pause before a fault of the first round.
    private static final long FIRST_PAUSE_MILLIS = 500;

    /// Pause after a fault of a majority: the cluster needs this time to start, elect leaders and
    /// serve. Without it, later faults would only hit idle nodes.
    private static final long AFTER_MANY_MILLIS = 4_000;

    private static final long AFTER_ONE_MILLIS = 1_200;

    private static final long SHORTEST_MILLIS = 100;

    /// A little below `clock.max_error`.
    private static final int MOST_OFFSET_MILLIS = 240;

    /// A little below `clock.max_drift`.
    private static final int MOST_DRIFT_PPM = 9_900;

    public FaultSchedule {
        faults = List.copyOf(faults);
    }

    /// The shortest run in which each of these kinds occurs. `leaderFor`: see [#draw].
    public static Duration shortestDuration(List<FaultKind> kinds, Optional<Duration> leaderFor) {
        long longest = 0;
        for (FaultKind.Lane lane : FaultKind.Lane.values()) {
            long turns = 0;
            for (FaultKind kind : of(lane, kinds)) turns += turn(kind, leaderFor);
            longest = Math.max(longest, turns);
        }
        return Duration.ofMillis(INITIAL_CALM_MILLIS + FINAL_CALM_MILLIS + longest);
    }

    private static long turn(FaultKind kind, Optional<Duration> leaderFor) {
        long rest = kind == FaultKind.DISK ? AFTER_MANY_MILLIS : AFTER_ONE_MILLIS;
        long lasts = leaderFor.map(Duration::toMillis).orElse(FIRST_MILLIS);
        return FIRST_PAUSE_MILLIS + lasts + rest;
    }

    /// Draws the schedule of a run; `duration` is at least [#shortestDuration].
    ///
    /// `leaderFor`: if present, every fault hits the leader and lasts this long; otherwise nodes
    /// and durations are drawn.
    public static FaultSchedule draw(
            long seed,
            int nodes,
            List<FaultKind> kinds,
            Duration duration,
            Optional<Duration> leaderFor) {
        List<PlannedFault> all = new ArrayList<>();
        for (FaultKind.Lane lane : FaultKind.Lane.values()) {
            Randomness random = new Randomness(seed).stream("nemesis " + lane);
            all.addAll(lane(random, nodes, of(lane, kinds), duration.toMillis(), leaderFor));
        }
        all.sort(Comparator.comparingLong(PlannedFault::startMillis));
        return new FaultSchedule(all.subList(0, Math.min(all.size(), MAX_FAULTS)));
    }

    private static List<FaultKind> of(FaultKind.Lane lane, List<FaultKind> kinds) {
        return kinds.stream().filter(k -> k.lane() == lane).toList();
    }

    private static List<PlannedFault> lane(
            Randomness random,
            int nodes,
            List<FaultKind> kinds,
            long duration,
            Optional<Duration> leaderFor) {
        List<PlannedFault> planned = new ArrayList<>();
        long at = INITIAL_CALM_MILLIS;
        List<FaultKind> turns = shuffled(random, kinds);
        long end = duration - FINAL_CALM_MILLIS;
        while (!kinds.isEmpty() && at < end && planned.size() < MAX_FAULTS) {
            boolean first = planned.size() < turns.size();
            FaultKind kind = first ? turns.get(planned.size()) : random.pick(kinds);
            at += random.between(100, first ? FIRST_PAUSE_MILLIS : 2_500);
            Fault fault = fault(random, nodes, kind, first);
            long most = first ? FIRST_MILLIS : end - at;
            long lasts = Math.min(drawDuration(random, kind), most);
            if (leaderFor.isPresent()) {
                fault = fault.withLocations(fault.targets().leaderOnly());
                lasts = Math.min(leaderFor.get().toMillis(), end - at);
            }
            if (lasts < SHORTEST_MILLIS) break;
            planned.add(new PlannedFault(at, lasts, fault));
            at += lasts + (hitsMajority(fault, nodes) ? AFTER_MANY_MILLIS : AFTER_ONE_MILLIS);
        }
        return planned;
    }

    private static boolean hitsMajority(Fault fault, int nodes) {
        return fault.kind().lane() == FaultKind.Lane.PROCESS && 2 * fault.targets().count() > nodes;
    }

    private static <T> List<T> shuffled(Randomness random, List<T> things) {
        List<T> order = new ArrayList<>(things);
        for (int i = order.size() - 1; i > 0; i--) Collections.swap(order, i, random.below(i + 1));
        return order;
    }

    /// Usually short, sometimes long.
    private static long drawDuration(Randomness random, FaultKind kind) {
        double skewed = random.nextDouble() * random.nextDouble();
        return switch (kind) {
            case KILL, RESTART -> 100 + (long) (skewed * 4_000);
            case PAUSE -> 200 + (long) (skewed * 9_000);
            case PARTITION, SLOW -> 400 + (long) (skewed * 9_000);
            case DISK -> 100 + (long) (skewed * 1_500);
            case CLOCK -> 1_500 + (long) (skewed * 6_000);
            case DROP_NODE,
                    DROP_LINK,
                    DROP_DIRECTION,
                    DROP_CONNECTION,
                    DROP_LARGE,
                    POWER_CUT,
                    DAMAGE ->
                    throw new IllegalArgumentException(kind + " has no schedule");
        };
    }

    private static Fault fault(Randomness random, int nodes, FaultKind kind, boolean first) {
        FaultTargets affected = first ? one(random, nodes) : several(random, nodes);
        return switch (kind) {
            case KILL -> new Fault.Kill(affected);
            case PAUSE -> new Fault.Pause(affected);
            case RESTART -> new Fault.Restart(affected);
            case PARTITION ->
                    new Fault.Partition(
                            one(random, nodes),
                            random.pick(List.of(PartitionShape.values())),
                            random.chance(0.7) ? new LinkFault.Stall() : new LinkFault.Refusal());
            case SLOW ->
                    new Fault.Partition(
                            one(random, nodes),
                            random.pick(List.of(PartitionShape.values())),
                            random.chance(0.6)
                                    ? new LinkFault.Delay(20 + random.below(400))
                                    : new LinkFault.RateLimit((4 + random.below(60)) << 10));
            case DISK -> new Fault.PowerLoss(new FaultTargets(order(random, nodes), false, nodes));
            case CLOCK -> skew(random, nodes);
            case DROP_NODE,
                    DROP_LINK,
                    DROP_DIRECTION,
                    DROP_CONNECTION,
                    DROP_LARGE,
                    POWER_CUT,
                    DAMAGE ->
                    throw new IllegalArgumentException(kind + " has no schedule");
        };
    }

    /// Usually one node, sometimes a majority or all.
    private static FaultTargets several(Randomness random, int nodes) {
        double draw = random.nextDouble();
        int count = draw < 0.7 ? 1 : draw < 0.85 ? nodes / 2 + 1 : draw < 0.95 ? nodes : 1;
        return new FaultTargets(order(random, nodes), random.chance(0.6), Math.min(count, nodes));
    }

    private static FaultTargets one(Randomness random, int nodes) {
        return new FaultTargets(order(random, nodes), random.chance(0.6), 1);
    }

    private static List<Integer> order(Randomness random, int nodes) {
        List<Integer> order = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) order.add(node);
        return shuffled(random, order);
    }

    /// Within the supported 250 ms and 1 %; half of the time at the limit.
    private static Fault skew(Randomness random, int nodes) {
        return new Fault.ClockSkew(
                one(random, nodes),
                within(random, MOST_OFFSET_MILLIS),
                within(random, MOST_DRIFT_PPM));
    }

    private static int within(Randomness random, int most) {
        int drawn = (int) random.between(-most, most);
        return random.chance(0.5) ? drawn : drawn < 0 ? -most : most;
    }
}
