package io.capstan.sqlsim.saga;

import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;
import java.util.stream.Stream;

/// Makes the clients of a run start, watch, resume and compensate sagas.
public record SagaWorkload() implements ExternalWorkload {
    public static final String NAME = "sagas";

    /// What a campaign must have seen at least once.
    enum Mark implements CoverageMark {
        SAGA_DONE,
        SAGA_FAILED,
        SAGA_CANCELLED,
        SAGA_TAKEN_OVER,
        SAGA_PAUSED,
        STEP_COMPENSATED,
        REQUEST_AFTER_ITS_COMPENSATION
    }

    /// The table of sagas is among them, so that faults and splits find it from the start.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        int replicas = drawn.tables().getFirst().policy().replicas();
        return Stream.of(RandomSagas.TABLE, "sql." + RandomSagas.DATABASE, SagaRows.TABLE)
                .map(name ->
                        new TableSpec(name, 1, replicas)
                                .withOptions(CampaignOverrides.parseOptions("partitioning=range")))
                .toList();
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(Mark.values());
    }

    @Override
    public ClientLoad newLoad(Run run) {
        return new SagaLoad(run, new Randomness(run.config().seed()).stream(NAME));
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }

    @Override
    public boolean needsAClientForEachNode() {
        return true;
    }
}
