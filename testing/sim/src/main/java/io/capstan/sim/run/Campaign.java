package io.capstan.sim.run;

import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.ToleratedFaults;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.simulation.SimulationResult;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Runs many seeds in parallel, each as its own simulation on one thread.
public final class Campaign {
    private Campaign() {}

    /// Runs every seed and passes the results to `each` in the order of the seeds. An error of the
    /// simulator itself is thrown, and no further seed begins.
    public static CampaignReport run(CampaignOptions options, Consumer<SeedRun> each) {
        CampaignReport report = new CampaignReport(options);
        long begun = System.nanoTime();
        try (ExecutorService pool = Executors.newFixedThreadPool(options.threads())) {
            List<Future<SeedRun>> runs = new ArrayList<>();
            for (long seed = options.fromSeed(); seed <= options.toSeed(); seed++) {
                long drawn = seed;
                runs.add(pool.submit(() -> run(plan(options, drawn))));
            }
            long seed = options.fromSeed();
            try {
                for (Future<SeedRun> pending : runs) {
                    SeedRun run = await(pending, seed++);
                    report.add(run);
                    each.accept(run);
                }
            } finally {
                runs.forEach(pending -> pending.cancel(false));
            }
        }
        report.setWallNanos(System.nanoTime() - begun);
        return report;
    }

    /// The plan of a seed under these options.
    public static SimulationPlan plan(CampaignOptions options, long seed) {
        return SimulationPlan.generate(
                        seed,
                        options.protocol(),
                        options.operations(),
                        toleratedFaults(options),
                        options.invariants())
                .withOverrides(options.overrides());
    }

    /// The requested faults that the protocol claims to tolerate.
    static List<FaultKind> toleratedFaults(CampaignOptions options) {
        return ToleratedFaults.of(options.protocol(), options.faults());
    }

    /// Runs one plan on this thread.
    public static SeedRun run(SimulationPlan plan) {
        return run(() -> Simulation.run(plan));
    }

    /// Runs a simulation on this thread and measures its time.
    public static SeedRun run(Supplier<SimulationResult> trial) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long begun = System.nanoTime();
        long busy = threads.getCurrentThreadCpuTime();
        SimulationResult result = trial.get();
        return new SeedRun(
                result, System.nanoTime() - begun, threads.getCurrentThreadCpuTime() - busy);
    }

    private static SeedRun await(Future<SeedRun> pending, long seed) {
        try {
            return pending.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while seeds were running", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "seed " + seed + " failed with an error of the simulator: " + e.getCause(),
                    e.getCause());
        }
    }
}
