package io.capstan.sim.program;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;

/// The workload `programs` ([ProgramLoad]).
public record ProgramsPlan() implements ExternalWorkload {
    public static final String NAME = "programs";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        PROGRAM_FAILED,
        UNKNOWN_PROGRAM_TOOK_EFFECT,
        TRANSACTION_BESIDE_PROGRAMS,
        WAITING_QUERY_WOKEN,
        DEADLINE_RAN,
        DEADLINE_CANCELLED
    }

    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        Randomness random = new Randomness(drawn.seed()).stream("program tables");
        String options =
                "partitioning=prefix,shards="
                        + random.between(1, 3)
                        + (random.chance(0.3) ? ",version_age=5s" : "");
        return List.of(
                new TableSpec("t1", 1, drawn.tables().getFirst().policy().replicas())
                        .withOptions(CampaignOverrides.parseOptions(options)));
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(Mark.values());
    }

    @Override
    public ClientLoad newLoad(Run run) {
        run.world().runShardProgramsWith(ListPrograms.ALL);
        return new ProgramLoad(run);
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }
}
