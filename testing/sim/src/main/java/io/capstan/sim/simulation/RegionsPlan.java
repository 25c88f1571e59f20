package io.capstan.sim.simulation;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.swarm.WorkloadPlan;
import java.util.List;

/// The workload `regions`: clients in two or three regions use a table with `local_majority`
/// ([RegionsLoad]).
public record RegionsPlan() implements WorkloadPlan {
    public static final String NAME = "regions";

    /// A write that one replica acknowledged survives no loss of data.
    private static final List<FaultKind> LEFT_OUT =
            List.of(
                    FaultKind.WIPE,
                    FaultKind.ROT,
                    FaultKind.STORE_ROT,
                    FaultKind.SHORT_LOG,
                    FaultKind.RESTORE,
                    FaultKind.CREATE_TABLE,
                    FaultKind.STALE_SNAPSHOT);

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        READ_IN_AN_ISOLATED_REGION,
        READ_FROM_OTHER_REPLICAS,
        REGION_WITHOUT_A_REPLICA
    }

    /// One node has no replica of a shard, so that replicas can move.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        var local =
                CampaignOverrides.parseOptions(
                        "replication=quorum,conflict=lww,consistency=eventual,"
                                + "read_quorum=local_majority,write_quorum=local_majority");
        return List.of(new TableSpec("t1", 2, drawn.nodes() - 1).withOptions(local));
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
