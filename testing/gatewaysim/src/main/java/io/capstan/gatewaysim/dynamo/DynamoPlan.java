package io.capstan.gatewaysim.dynamo;

import io.capstan.core.random.Randomness;
import io.capstan.dynamo.program.DynamoPrograms;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import java.util.List;

/// The workload `dynamodb` ([DynamoLoad]).
public record DynamoPlan() implements ExternalWorkload {
    public static final String NAME = "dynamodb";

    /// What a campaign must have seen.
    enum Mark implements CoverageMark {
        CONDITION_HELD,
        CONDITION_FAILED,
        ITEMS_COMMITTED,
        TOKEN_REPEATED,
        INDEX_ADDED_UNDER_LOAD,
        ITEM_EXPIRED
    }

    /// The gateway would create these itself. This way faults and splits find them from the start.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        int replicas = drawn.tables().getFirst().policy().replicas();
        long shards = new Randomness(drawn.seed()).stream("item tables").between(1, 2);
        return List.of(
                table(
                        TableDefinition.storageName(ItemRequests.TABLE),
                        replicas,
                        "partitioning=prefix,shards=" + shards),
                table("dynamodb-tables", replicas, "partitioning=prefix,shards=1"),
                table("dynamodb-tokens", replicas, "partitioning=prefix,shards=1"));
    }

    private static TableSpec table(String name, int replicas, String options) {
        return new TableSpec(name, 1, replicas)
                .withOptions(CampaignOverrides.parseOptions(options));
    }

    @Override
    public List<CoverageMark> marks() {
        return List.of(Mark.values());
    }

    @Override
    public ClientLoad newLoad(Run run) {
        run.world().runShardProgramsWith(DynamoPrograms.register(ShardPrograms.BUILT_IN));
        return new DynamoLoad(run);
    }

    @Override
    public String toString() {
        return "--workload " + NAME;
    }
}
