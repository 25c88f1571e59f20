package io.capstan.server;

import io.capstan.cql.CqlGateway;
import io.capstan.dynamo.program.DynamoPrograms;
import io.capstan.etcd.keyspace.KeyspaceProgram;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.redis.RedisGateway;

/// The shard programs of all gateways. Every node has them, whichever ports it opens, because any
/// replica must be able to apply their entries.
public final class GatewayPrograms {
    private GatewayPrograms() {}

    public static ShardPrograms all() {
        ShardPrograms programs = ShardPrograms.BUILT_IN;
        programs = DynamoPrograms.register(programs);
        programs = KeyspaceProgram.register(programs);
        programs = CqlGateway.register(programs);
        programs = RedisGateway.register(programs);
        return programs;
    }
}
