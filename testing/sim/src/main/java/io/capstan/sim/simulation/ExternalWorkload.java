package io.capstan.sim.simulation;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.recording.operation.OperationObserver;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.WorkloadPlan;
import io.capstan.sim.transaction.IsolationCheck;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.OperationCounts;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.util.List;
import java.util.function.Consumer;

/// A workload that the simulation does not know, such as one whose clients need more than pure
/// code.
public interface ExternalWorkload extends WorkloadPlan {
    /// What the clients of a run act on, and where they report. They may take over the places that
    /// follow the nodes, as many as the configuration has clients.
    record Run(
            World world,
            SimulationConfig config,
            ViolationCollector violations,
            IsolationCheck isolation,
            OperationCounts counts,
            Consumer<CoverageMark> marks,
            List<SimClient> clients,
            List<OperationObserver> observers) {}

    ClientLoad newLoad(Run run);

    default boolean needsAClientForEachNode() {
        return false;
    }
}
