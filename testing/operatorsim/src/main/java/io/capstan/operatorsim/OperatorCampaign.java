package io.capstan.operatorsim;

import io.capstan.gatewaysim.GatewayWorkloads;
import io.capstan.operatorsim.application.Kind;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.ToleratedFaults;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sqlsim.SqlPlan;
import java.util.List;

/// The runs of `capstan sim operator`: each kind of table beside a little of its usual workload.
public final class OperatorCampaign {
    private static final int OPERATIONS = 40;
    private static final int OPERATIONS_IN_TOUR = 8;

    private OperatorCampaign() {}

    /// A tour has no faults.
    public static SimulationPlan plan(Kind kind, long seed, boolean isTour) {
        List<FaultKind> faults =
                isTour
                        ? List.of()
                        : ToleratedFaults.of(kind.protocol(), List.of(FaultKind.values()));
        return SimulationPlan.generate(
                        seed,
                        kind.protocol(),
                        isTour ? OPERATIONS_IN_TOUR : OPERATIONS,
                        faults,
                        true)
                .withOverrides(overrides(kind, isTour));
    }

    public static CampaignOverrides overrides(Kind kind, boolean isTour) {
        return withWorkload(
                CampaignOverrides.NONE.withOperator(new OperatorPlan(List.of(kind), isTour, false)),
                kind.workload(),
                "");
    }

    /// Knows the workloads of all modules. Throws [IllegalArgumentException] for an unknown name.
    public static CampaignOverrides withWorkload(
            CampaignOverrides overrides, String workload, String level) {
        return GatewayWorkloads.named(workload)
                .map(overrides::withWorkload)
                .orElseGet(() -> SqlPlan.withWorkload(overrides, workload, level));
    }
}
