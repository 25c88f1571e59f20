package io.capstan.sim.copy;

import io.capstan.core.consistency.Trait;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;

/// The workload `leaderless-feed`: readers follow the feeds of leaderless tables
/// ([LeaderlessFeedLoad]).
public record LeaderlessFeedPlan() implements ExternalWorkload {

    public static final String NAME = "leaderless-feed";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        READER_RESUMED,
        READER_TOO_FAR_BEHIND,
        DELETION_DELIVERED
    }

    /// In half of the runs, deletions are removed while readers pause. Rows do not expire, because
    /// no feed reports that.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        boolean forgets = new Randomness(drawn.seed()).stream("feed tables").nextBoolean();
        var options =
                CampaignOverrides.parseOptions("ttl=none,version_age=" + (forgets ? "1s" : "10m"));
        return drawn.tables().stream()
                .filter(this::suits)
                .map(table -> table.withOptions(options))
                .toList();
    }

    @Override
    public boolean suits(TableSpec table) {
        return !table.has(Trait.ONE_ORDER);
    }

    @Override
    public boolean tolerates(FaultKind kind) {
        return kind != FaultKind.CREATE_TABLE;
    }

    @Override
    public ClientLoad newLoad(Run run) {
        return new LeaderlessFeedLoad(run);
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
