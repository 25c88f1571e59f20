package io.capstan.sim.cache;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.replication.raft.MemoryMark;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;
import java.util.stream.Stream;

/// The workload `memory`: a memory table that evicts, and one that never does ([MemoryLoad]).
public record MemoryPlan() implements ExternalWorkload {
    public static final String NAME = "memory";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        ROW_EVICTED,
        ROW_LOST_WITH_A_MAJORITY,
        ROW_SURVIVED_A_RESTART,
        WRITE_FENCED_AFTER_A_RESET
    }

    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        return List.of(
                table("evicting", "max_bytes=16KiB,eviction=lru"),
                table("keeping", "max_bytes=128KiB,eviction=none"));
    }

    private static TableSpec table(String name, String options) {
        return new TableSpec(name, 1, 3)
                .withOptions(CampaignOverrides.parseOptions("durability=memory," + options));
    }

    @Override
    public boolean suits(TableSpec table) {
        return table.isDefault();
    }

    @Override
    public boolean tolerates(FaultKind kind) {
        return kind != FaultKind.CREATE_TABLE;
    }

    @Override
    public List<CoverageMark> marks() {
        return Stream.<CoverageMark>concat(Stream.of(Mark.values()), Stream.of(MemoryMark.values()))
                .toList();
    }

    @Override
    public ClientLoad newLoad(Run run) {
        return new MemoryLoad(run);
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }
}
