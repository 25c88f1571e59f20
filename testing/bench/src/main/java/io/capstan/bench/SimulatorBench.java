package io.capstan.bench;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.run.Campaign;
import io.capstan.sim.run.SeedRun;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// Measures the simulator's speed on one core: how many events (inputs delivered to actors) it
/// handles per second, and how many times faster than real time it runs a five-node Raft group
/// under the default faults.
///
/// Every round runs the same seeds, so that rounds can be compared. The first rounds warm up the
/// JVM; the median of the others is the result. All times are processor time, so that other load on
/// the machine does not count. There are two figures, because the compiler and the garbage
/// collector have their own threads: the time of the simulating thread, and that of the whole
/// process.
public final class SimulatorBench {
    private static final int WARMUP_ROUNDS = 3;
    private static final int NODES = 5;
    private static final double NANOS = 1e9;

    /// What one round did, and the processor time it used.
    private record RoundResult(
            long events, long virtualNanos, long threadNanos, long processNanos) {
        double eventsPerSecond() {
            return events * NANOS / Math.max(1, threadNanos);
        }

        double eventsPerProcessSecond() {
            return events * NANOS / Math.max(1, processNanos);
        }

        double speedup() {
            return (double) virtualNanos / Math.max(1, threadNanos);
        }
    }

    private SimulatorBench() {}

    /// Runs `rounds` rounds of `seeds` seeds with `operations` operations each, after three warm-up
    /// rounds. Passes one line per round to `tell`, and the median last.
    public static void run(int rounds, int seeds, int operations, Consumer<String> tell) {
        List<RoundResult> counted = new ArrayList<>();
        for (int round = 1; round <= WARMUP_ROUNDS + rounds; round++) {
            RoundResult done = round(seeds, operations);
            boolean warming = round <= WARMUP_ROUNDS;
            tell.accept(line(warming ? "warm-up" : "round " + (round - WARMUP_ROUNDS), done));
            if (!warming) counted.add(done);
        }
        counted.sort(Comparator.comparingDouble(RoundResult::eventsPerSecond));
        tell.accept(line("median", counted.get(counted.size() / 2)));
    }

    private static RoundResult round(int seeds, int operations) {
        long events = 0;
        long virtual = 0;
        long busy = 0;
        long process = processNanos();
        for (int seed = 1; seed <= seeds; seed++) {
            SeedRun run = Campaign.run(fiveNodePlan(seed, operations));
            events += run.result().counters().events();
            virtual += run.result().virtualNanos();
            busy += run.cpuNanos();
        }
        return new RoundResult(events, virtual, busy, processNanos() - process);
    }

    private static long processNanos() {
        return ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class)
                .getProcessCpuTime();
    }

    private static String line(String name, RoundResult round) {
        return String.format(
                Locale.ROOT,
                "%-8s %,d events, %,.0f per second on one core (%,.0f with compiler and collector);"
                        + " %.0f times real time",
                name,
                round.events(),
                round.eventsPerSecond(),
                round.eventsPerProcessSecond(),
                round.speedup());
    }

    /// The configuration that this seed generates, but with five nodes and, beside the system
    /// group, one shard with five replicas.
    private static SimulationPlan fiveNodePlan(long seed, int operations) {
        SimulationPlan drawn =
                SimulationPlan.generate(
                        seed,
                        TablePolicy.DEFAULT.replication(),
                        operations,
                        List.of(FaultKind.values()),
                        true);
        SimulationConfig config = drawn.config();
        SimulationConfig five =
                new SimulationConfig(
                        config.seed(),
                        config.protocol(),
                        NODES,
                        List.of(new TableSpec("t1", 1, NODES)),
                        config.workload(),
                        config.linkProfile(),
                        config.replication(),
                        config.flushAfterBytes(),
                        config.log(),
                        config.faultKinds(),
                        config.faultGapMillis(),
                        config.roleFaultGapMillis(),
                        config.faultPeriodMillis(),
                        config.maxDriftPpm(),
                        config.clockErrorMillis());
        return SimulationPlan.of(five, drawn.invariants());
    }
}
