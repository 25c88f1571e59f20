package io.capstan.sim.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.invariant.InvariantViolation;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationPlan;
import io.capstan.sim.swarm.CampaignOverrides;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Negative controls: each level must fail the check of the next stronger one.
class IsolationControlsTest {
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "bank, read-committed, snapshot-isolation, wrong-total",
        "list-append, read-committed, snapshot-isolation, G-single",
        "rw-register, snapshot, serializable, G2-item",
        "phantom, snapshot, serializable, G2",
        "list-append, serializable, strict-serializable, realtime"
    })
    void aLevelViolatesTheNextStrongerOne(
            String workload, String level, String claim, String anomaly) {
        CampaignOverrides overrides =
                CampaignOverrides.NONE
                        .withTransactions(workload, level)
                        .withClaim("isolation=" + claim);
        Optional<InvariantViolation> first =
                LongStream.rangeClosed(1, 20)
                        .mapToObj(seed ->
                                Simulation.run(
                                                SimulationPlan.generate(
                                                                seed, "raft", 400, List.of(), false)
                                                        .withOverrides(overrides))
                                        .violation())
                        .flatMap(Optional::stream)
                        .filter(violation -> violation.explanation().contains(anomaly))
                        .findFirst();
        assertThat(first).isPresent();
    }
}
