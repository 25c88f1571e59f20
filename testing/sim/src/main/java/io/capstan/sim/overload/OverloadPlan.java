package io.capstan.sim.overload;

import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.simulation.RegionsPlan;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;

/// The workload `overload`: one table is flooded, and other clients go on ([OverloadLoad]).
public record OverloadPlan() implements ExternalWorkload {
    public static final String NAME = "overload";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        WRITE_SHED,

        TRANSACTION_COMMITTED_IN_A_FLOOD,
        RATE_LIMIT_REACHED
    }

    /// One shard each, so that a table can serve what its leader can.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        return List.of(new TableSpec("flooded", 1, 3), new TableSpec("quiet", 1, 3));
    }

    /// Tiny batches and queues would make a table's capacity unknown.
    @Override
    public SimulationConfig adjust(SimulationConfig drawn) {
        return drawn.with(
                        drawn.workload()
                                .withSize(drawn.workload().operations(), LoadedCluster.CLIENTS))
                .with(ReplicationOptions.DEFAULT);
    }

    /// The last flood needs all nodes back, and the replicas where the clients expect them.
    @Override
    public boolean tolerates(FaultKind kind) {
        return new RegionsPlan().tolerates(kind);
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(Mark.values());
    }

    @Override
    public ClientLoad newLoad(Run run) {
        return new OverloadLoad(run);
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }
}
