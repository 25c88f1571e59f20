package io.capstan.sim.run;

import io.capstan.core.Invariant;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.swarm.CampaignOverrides;
import java.util.List;

/// The seeds of a campaign, `fromSeed` to `toSeed` inclusive, and how to run them: the operations
/// per seed, the threads, and what overrides the plans that the seeds generate.
public record CampaignOptions(
        String protocol,
        long fromSeed,
        long toSeed,
        int operations,
        List<FaultKind> faults,
        boolean invariants,
        int threads,
        CampaignOverrides overrides) {
    public CampaignOptions {
        Invariant.check(fromSeed <= toSeed, "seeds %s..%s", fromSeed, toSeed);
        Invariant.check(operations > 0 && threads > 0, "%s, %s", operations, threads);
        faults = List.copyOf(faults);
    }

    public long seeds() {
        return toSeed - fromSeed + 1;
    }
}
