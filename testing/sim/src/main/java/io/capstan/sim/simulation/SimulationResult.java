package io.capstan.sim.simulation;

import io.capstan.sim.fault.FaultCounts;
import io.capstan.sim.invariant.InvariantViolation;
import io.capstan.sim.workload.OperationCounts;
import java.util.Optional;

/// The result of one run.
///
/// - `violation`: the first violation, if any.
/// - `unknown`: why the history could not be checked, if it could not.
/// - `operationCounts`: the operations that began before the faults ended. `recoveryMillis`: the
///   virtual time from then until the run ended.
/// - `divergence`: the first difference from the run that this one was compared with, if any.
public record SimulationResult(
        SimulationPlan plan,
        Optional<InvariantViolation> violation,
        Optional<String> unknown,
        OperationCounts operationCounts,
        FaultCounts faultCounts,
        RunCounters counters,
        long changesDone,
        long virtualNanos,
        long recoveryMillis,
        String traceHash,
        Optional<String> divergence) {
    public boolean isViolated() {
        return violation.isPresent();
    }
}
