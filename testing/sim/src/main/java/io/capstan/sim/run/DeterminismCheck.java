package io.capstan.sim.run;

import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.simulation.SimulationResult;
import io.capstan.sim.trace.TraceHash;
import java.util.Optional;

/// The result of running one plan twice and comparing the runs event by event.
///
/// - `divergence`: the first event in which the runs differ, if any.
public record DeterminismCheck(String firstHash, String secondHash, Optional<String> divergence) {
    public static DeterminismCheck run(SimulationPlan plan) {
        TraceHash kept = TraceHash.keepingEvents();
        SimulationResult first = Simulation.run(plan, kept, Optional.empty());
        SimulationResult second =
                Simulation.run(plan, TraceHash.comparingWith(kept), Optional.empty());
        return new DeterminismCheck(first.traceHash(), second.traceHash(), second.divergence());
    }

    public boolean isDeterministic() {
        return firstHash.equals(secondHash) && divergence.isEmpty();
    }
}
