package io.capstan.gatewaysim.cql;

import io.capstan.core.random.Randomness;
import io.capstan.cql.CqlGateway;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;

/// The workload `cql` ([CqlLoad]).
public record CqlPlan() implements ExternalWorkload {
    public static final String NAME = "cql";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        UNAVAILABLE,
        OUTCOME_UNKNOWN,
        CONDITION_HELD,
        CONDITION_FAILED,
        UNKNOWN_BATCH_COMPLETED
    }

    /// The gateway creates its tables itself; this one only gives faults a pattern for theirs.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        return List.of(new TableSpec("other", 1, drawn.tables().getFirst().policy().replicas()));
    }

    /// In half of the runs rows are so small that batches fill them.
    @Override
    public SimulationConfig adjust(SimulationConfig drawn) {
        Randomness random = new Randomness(drawn.seed()).stream("row size");
        return random.nextBoolean()
                ? drawn
                : drawn.with(
                        drawn.replication()
                                .withMaxCellRowBytes((int) random.between(4_096, 16_384)));
    }

    /// That fault needs a busy log, and quorum tables have none.
    @Override
    public boolean tolerates(FaultKind kind) {
        return kind != FaultKind.STALE_SNAPSHOT;
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(Mark.values());
    }

    @Override
    public ClientLoad newLoad(Run run) {
        run.world().runShardProgramsWith(CqlGateway.register(ShardPrograms.BUILT_IN));
        return new CqlLoad(run);
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }
}
