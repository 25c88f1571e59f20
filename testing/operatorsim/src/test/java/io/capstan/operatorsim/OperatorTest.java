package io.capstan.operatorsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.operatorsim.application.Kind;
import io.capstan.operatorsim.operation.Action;
import io.capstan.sim.run.DeterminismCheck;
import io.capstan.sim.simulation.Simulation;
import io.capstan.sim.simulation.SimulationResult;
import io.capstan.sim.swarm.SimulatedProtocol;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class OperatorTest {
    @Test
    void aTourFillsTheRowOfItsKindAndNoOther() {
        var table = new OperationsTable(List.of(Kind.named("raft"), Kind.named("cql")));
        SimulationResult tour = Simulation.run(OperatorCampaign.plan(Kind.named("raft"), 1, true));
        table.add(tour);
        assertThat(tour.violation()).isEmpty();
        assertThat(table.emptyCells())
                .hasSize(Action.values().length)
                .allMatch(cell -> cell.startsWith("cql: "));
    }

    @Test
    void aSeedAlwaysGivesTheSameRun() {
        assertThat(
                        DeterminismCheck.run(OperatorCampaign.plan(Kind.named("quorum"), 1, false))
                                .divergence())
                .isEmpty();
    }

    @Test
    void everyProtocolHasAKind() {
        assertThat(Kind.ALL)
                .extracting(Kind::protocol)
                .containsAll(
                        SimulatedProtocol.all().stream().map(SimulatedProtocol::name).toList());
    }
}
