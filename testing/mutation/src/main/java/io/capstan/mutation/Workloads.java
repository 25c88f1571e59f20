package io.capstan.mutation;

import io.capstan.gatewaysim.GatewayWorkloads;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sqlsim.SqlPlan;

/// All workloads that `capstan sim` and a mutant can name.
public final class Workloads {
    private Workloads() {}

    /// Throws [IllegalArgumentException] for an unknown name.
    public static CampaignOverrides add(
            CampaignOverrides overrides, String workload, String level) {
        return GatewayWorkloads.named(workload)
                .map(overrides::withWorkload)
                .orElseGet(() -> SqlPlan.withWorkload(overrides, workload, level));
    }
}
