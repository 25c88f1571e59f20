package io.capstan.sim.swarm;

import io.capstan.sim.fault.FaultKind;

/// What a simulated operator asks of the configuration of its runs.
public interface OperatorChoice {
    SimulationConfig adjust(SimulationConfig drawn);

    /// Whether faults of this kind may occur beside it; others are skipped.
    boolean tolerates(FaultKind kind);
}
