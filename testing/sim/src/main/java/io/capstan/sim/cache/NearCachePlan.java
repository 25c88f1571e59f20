package io.capstan.sim.cache;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;

/// The workload `near-cache`: a client caches a durable table and a memory table ([NearCacheLoad]).
public record NearCachePlan() implements ExternalWorkload {
    public static final String NAME = "near-cache";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        NEAR_CACHE_HIT,
        NEAR_CACHE_HIT_OF_AN_ABSENT_ROW,
        NEAR_CACHE_HIT_THAT_WAS_STALE,
        NEAR_CACHE_FEED_DISTURBED
    }

    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        var inMemory = CampaignOverrides.parseOptions("durability=memory,max_bytes=16KiB");
        return List.of(
                new TableSpec("durable", 2, 3),
                new TableSpec("memory", 1, 3).withOptions(inMemory));
    }

    @Override
    public boolean suits(TableSpec table) {
        return table.isDefault();
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(Mark.values());
    }

    @Override
    public ClientLoad newLoad(Run run) {
        return new NearCacheLoad(run);
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }
}
