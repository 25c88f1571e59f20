package io.capstan.sim.simulation;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.swarm.WorkloadPlan;
import java.util.List;

/// The workload `nodes`: the cluster shrinks and grows ([NodeTurnover]) while clients change its
/// catalog ([CatalogLoad]).
public record NodesPlan() implements WorkloadPlan {

    public static final String NAME = "nodes";

    /// A group of one voter survives no loss of data. A table of three replicas would keep the
    /// cluster from shrinking, and the fault with a stale snapshot needs such a table. A move by
    /// hand could put a shard's only replica on a node whose removal has just found nothing left on
    /// it.
    private static final List<FaultKind> LEFT_OUT =
            List.of(
                    FaultKind.WIPE,
                    FaultKind.ROT,
                    FaultKind.STORE_ROT,
                    FaultKind.SHORT_LOG,
                    FaultKind.RESTORE,
                    FaultKind.CREATE_TABLE,
                    FaultKind.STALE_SNAPSHOT,
                    FaultKind.MEMBERSHIP,
                    FaultKind.PARTITION_JOINT_CONFIG);

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        SHRUNK_TO_ONE_VOTER,
        SHRUNK_TO_THREE_VOTERS,
        GROWN_TO_THREE_VOTERS,
        GROWN_TO_FIVE_VOTERS,
        JOINED_WITHOUT_FOUNDERS
    }

    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        return List.of(new TableSpec("t1", 1, 1));
    }

    @Override
    public boolean suits(TableSpec table) {
        return table.isDefault();
    }

    @Override
    public boolean tolerates(FaultKind kind) {
        return !LEFT_OUT.contains(kind);
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(Mark.values());
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }
}
