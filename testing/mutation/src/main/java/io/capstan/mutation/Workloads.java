package io.capstan.mutation;

import io.capstan.operatorsim.OperatorCampaign;
import io.capstan.operatorsim.application.Kind;
import io.capstan.sim.swarm.CampaignOverrides;

/// All workloads that `capstan sim` and a mutant can name.
public final class Workloads {
    /// Followed by a kind of table, it stands for what `sim operator --kind` runs.
    private static final String OPERATOR = "operator:";

    private Workloads() {}

    /// Throws [IllegalArgumentException] for an unknown name.
    public static CampaignOverrides add(
            CampaignOverrides overrides, String workload, String level) {
        return workload.startsWith(OPERATOR)
                ? OperatorCampaign.overrides(
                        Kind.named(workload.substring(OPERATOR.length())), false)
                : OperatorCampaign.withWorkload(overrides, workload, level);
    }
}
