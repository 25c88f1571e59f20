package io.capstan.sim.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.fault.FaultKind;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SingleFaultPresetTest {
    private static final List<FaultKind> ALL = List.of(FaultKind.values());

    private static List<SimulationConfig> presetConfigs(List<FaultKind> allowed) {
        return LongStream.rangeClosed(1, 200)
                .mapToObj(seed -> SimulationConfigGenerator.generate(seed, "raft", 1_000, allowed))
                .filter(swarm -> swarm.workload().readers() > 0)
                .toList();
    }

    @Test
    void aPresetHasOneShardAndReadersAtEachNode() {
        assertThat(presetConfigs(ALL))
                .hasSizeBetween(70, 130)
                .allMatch(swarm -> swarm.shards() == 1)
                .allMatch(swarm -> swarm.workload().readers() >= swarm.nodes())
                .allMatch(swarm -> swarm.faultKinds().getFirst().group() == FaultKind.Group.AIMED);
    }

    /// Members can change only if there is a spare node. Other presets use all nodes for the shard,
    /// except that a node isolated for long may be replaced.
    @Test
    void membershipPresetsHaveSpareNodes() {
        List<FaultKind> changing =
                List.of(FaultKind.ISOLATE_LEADER_AND_LEARNERS, FaultKind.PARTITION_JOINT_CONFIG);
        assertThat(presetConfigs(ALL))
                .filteredOn(swarm -> swarm.faultKinds().getFirst() != FaultKind.LONG_ISOLATION)
                .allMatch(swarm ->
                        swarm.nodes() > swarm.tables().getFirst().policy().replicas()
                                == changing.contains(swarm.faultKinds().getFirst()));
    }

    @Test
    void everyRoleFaultHasAPreset() {
        assertThat(
                        presetConfigs(ALL).stream()
                                .map(swarm -> swarm.faultKinds().getFirst())
                                .distinct())
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(FaultKind.values())
                                .filter(kind -> kind.group() == FaultKind.Group.AIMED)
                                .toList());
    }

    @Test
    void withoutRoleFaultsThereIsNoPreset() {
        assertThat(presetConfigs(List.of(FaultKind.CRASH, FaultKind.DROP))).isEmpty();
    }
}
