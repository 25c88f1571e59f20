package io.capstan.redis;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.redis.program.DatabaseProgram;
import io.capstan.redis.session.RedisNode;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.GatewaySession;

/// Serves RESP 2 and 3 on one node. To its clients the cluster is one standalone server.
public final class RedisGateway implements Gateway.OverTcp {
    private final RedisNode sessions;

    public RedisGateway(GatewayNode node) {
        sessions = new RedisNode(node);
    }

    /// Adds the shard program that the gateway calls.
    public static ShardPrograms register(ShardPrograms programs) {
        return programs.with(DatabaseProgram.KIND, new DatabaseProgram())
                .withEviction(GatewayKind.REDIS.word(), DatabaseProgram::evicting);
    }

    @Override
    public void start() {
        sessions.start();
    }

    @Override
    public void stop() {
        sessions.stop();
    }

    @Override
    public GatewaySession open(ClientConnection connection, RemoteClient client) {
        return sessions.open(connection, client);
    }
}
