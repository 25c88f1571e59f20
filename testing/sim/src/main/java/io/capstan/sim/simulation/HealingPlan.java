package io.capstan.sim.simulation;

import io.capstan.core.consistency.Trait;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.swarm.WorkloadPlan;
import java.util.List;

/// The workload `nodes-healing`: nodes are drained, and go silent until they are healed
/// ([NodeOutages]), while clients write rows ([HealingLoad]).
public record HealingPlan() implements WorkloadPlan {
    public static final String NAME = "nodes-healing";

    static final String LOG_TABLE = "t1";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        NODE_DRAINED,
        NODE_HEALED,
        HEALING_ASKED_FOR_A_DECISION,
        MOVE_CANCELLED,
        MOVE_FAILED
    }

    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        var majorities =
                CampaignOverrides.parseOptions(
                        "replication=quorum,conflict=lww,consistency=eventual");
        return List.of(
                new TableSpec(LOG_TABLE, 2, 3), new TableSpec("t2", 2, 3).withOptions(majorities));
    }

    @Override
    public boolean suits(TableSpec table) {
        return table.has(Trait.ONE_ORDER) && table.isLinearizable();
    }

    /// A write at `one` survives no loss of data. Learners that a fault adds would look like those
    /// that a job has left behind.
    @Override
    public boolean tolerates(FaultKind kind) {
        return new NodesPlan().tolerates(kind) && kind != FaultKind.ISOLATE_LEADER_AND_LEARNERS;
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
