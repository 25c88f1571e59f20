package io.capstan.sim.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.swarm.CampaignOverrides;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tables keep their guarantees while they are altered under load and faults.
@Tag("slow")
class TableAlterationsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "raft | '' | replicas=2,commit_wait=on",
                "quorum | conditional=on | replicas=1",
                "quorum | read_quorum=one,write_quorum=all | read_quorum=all,write_quorum=one"
            })
    void whatBothPoliciesGuaranteeHoldsThroughout(String protocol, String policy, String alter) {
        SimulationResult result =
                Simulation.run(
                        SimulationPlan.generate(
                                        4,
                                        protocol,
                                        300,
                                        List.of(FaultKind.PARTITION, FaultKind.CRASH),
                                        true)
                                .withOverrides(
                                        CampaignOverrides.ofPolicy(policy).withAlter(alter)));
        assertThat(result.violation()).isEmpty();
        assertThat(result.changesDone()).isGreaterThan(1);
    }
}
