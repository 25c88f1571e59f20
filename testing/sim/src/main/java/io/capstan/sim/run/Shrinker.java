package io.capstan.sim.run;

import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultSchedule;
import io.capstan.sim.invariant.InvariantViolation;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.simulation.SimulationResult;
import io.capstan.sim.swarm.WorkloadOptions;
import java.util.ArrayList;
import java.util.List;

/// Shrinks a failing plan while it still violates the same invariant: first fewer faults, then
/// fewer operations and clients.
///
/// Zeller, Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002), the ddmin
/// algorithm.
public final class Shrinker {
    private final String invariant;
    private final int maxRuns;
    private SimulationResult best;
    private int runs;

    private Shrinker(SimulationResult failing, int maxRuns) {
        this.invariant = failing.violation().map(InvariantViolation::invariant).orElseThrow();
        this.best = failing;
        this.maxRuns = maxRuns;
    }

    /// The smallest failing run found within `maxRuns` runs; `failing` itself if none is smaller.
    public static SimulationResult shrink(SimulationResult failing, int maxRuns) {
        Shrinker shrinker = new Shrinker(failing, maxRuns);
        shrinker.dropLaterFaults();
        shrinker.shrinkFaults();
        shrinker.shrinkWorkload();
        return shrinker.best;
    }

    private boolean stillFails(SimulationPlan smaller) {
        if (runs >= maxRuns) return false;
        runs++;
        SimulationResult result = Simulation.run(smaller);
        boolean same =
                result.violation()
                        .map(InvariantViolation::invariant)
                        .filter(invariant::equals)
                        .isPresent();
        if (same) best = result;
        return same;
    }

    /// Faults after the violation cannot have caused it.
    private void dropLaterFaults() {
        long failedAt = best.violation().orElseThrow().nanos();
        List<Fault> before =
                best.plan().schedule().faults().stream()
                        .filter(fault -> fault.atNanos() <= failedAt)
                        .toList();
        stillFails(best.plan().with(new FaultSchedule(before)));
    }

    private void shrinkFaults() {
        int parts = 2;
        List<Fault> all = best.plan().schedule().faults();
        while (!all.isEmpty() && runs < maxRuns) {
            if (dropOnePart(all, parts)) {
                all = best.plan().schedule().faults();
                parts = Math.max(2, parts - 1);
            } else if (parts >= all.size()) {
                return;
            } else {
                parts = Math.min(all.size(), parts * 2);
            }
        }
    }

    private boolean dropOnePart(List<Fault> all, int parts) {
        int size = (all.size() + parts - 1) / parts;
        for (int from = 0; from < all.size(); from += size) {
            List<Fault> rest = new ArrayList<>(all.subList(0, from));
            rest.addAll(all.subList(Math.min(all.size(), from + size), all.size()));
            if (stillFails(best.plan().with(new FaultSchedule(rest)))) return true;
        }
        return false;
    }

    private void shrinkWorkload() {
        // Such a workload uses the clients' places as it likes, for example one for each node.
        boolean needsAllClients =
                best.plan().overrides().transactions().orElse(null) instanceof ExternalWorkload;
        boolean smaller = true;
        while (smaller && runs < maxRuns) {
            WorkloadOptions load = best.plan().config().workload();
            smaller =
                    (load.operations() > 8
                                    && stillFailsWith(
                                            load.withSize(load.operations() / 2, load.clients())))
                            || (load.clients() > 1
                                    && !needsAllClients
                                    && stillFailsWith(
                                            load.withSize(load.operations(), load.clients() / 2)));
        }
    }

    private boolean stillFailsWith(WorkloadOptions smaller) {
        return stillFails(best.plan().with(best.plan().config().with(smaller)));
    }
}
