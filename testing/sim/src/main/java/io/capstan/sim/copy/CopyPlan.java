package io.capstan.sim.copy;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;

/// The workload `copy`: a table is copied to one policy after another while clients use it
/// ([CopyLoad]).
public record CopyPlan() implements ExternalWorkload {

    public static final String NAME = "copy";

    static final String COPIED = "t1";
    static final String OTHER = "t2";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        LOG_TO_LOG,
        LOG_TO_LEADERLESS,
        LEADERLESS_TO_LOG,
        LEADERLESS_TO_LEADERLESS,
        COPY_CANCELLED,
        COPY_PAUSED,
        FENCE_LIFTED,
        SPLIT_DURING_COPY
    }

    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        return List.of(new TableSpec(COPIED, 2, 3), new TableSpec(OTHER, 1, 3));
    }

    @Override
    public boolean suits(TableSpec table) {
        return table.isDefault();
    }

    @Override
    public ClientLoad newLoad(Run run) {
        return new CopyLoad(run);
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
