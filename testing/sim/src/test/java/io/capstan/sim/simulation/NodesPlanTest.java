package io.capstan.sim.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.fault.ToleratedFaults;
import io.capstan.sim.swarm.CampaignOverrides;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class NodesPlanTest {

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 5, 25})
    void aClusterShrinksAndGrowsUnderFaultsWithoutLosingCatalogChanges(long seed) {
        List<FaultKind> faults = ToleratedFaults.of("raft", FaultKind.parse("all"));
        SimulationPlan plan =
                SimulationPlan.generate(seed, "raft", 400, faults, true)
                        .withOverrides(CampaignOverrides.NONE.withWorkload(new NodesPlan()));
        assertThat(Simulation.run(plan).violation()).isEmpty();
    }
}
