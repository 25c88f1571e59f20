package io.capstan.gatewaysim.etcd;

import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.keyspace.KeyspaceProgram;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;

/// The workload `etcd` ([EtcdLoad]).
public record EtcdPlan() implements ExternalWorkload {
    public static final String NAME = "etcd";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        WATCH_RESUMED,
        WATCH_COMPACTED,
        WATCH_PROGRESSED,
        LEASE_RENEWED,
        LEASE_EXPIRED,
        LOCK_WON,
        LOCK_WAITER_EXPIRED
    }

    /// The gateway would create it itself. This way faults and splits find it from the start.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        int replicas = drawn.tables().getFirst().policy().replicas();
        return List.of(
                new TableSpec(Keyspace.TABLE, 1, replicas)
                        .withOptions(
                                CampaignOverrides.parseOptions("partitioning=prefix,shards=1")));
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(Mark.values());
    }

    @Override
    public ClientLoad newLoad(Run run) {
        run.world().runShardProgramsWith(KeyspaceProgram.register(ShardPrograms.BUILT_IN));
        return new EtcdLoad(run);
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }
}
