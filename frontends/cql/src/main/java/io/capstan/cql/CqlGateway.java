package io.capstan.cql;

import io.capstan.core.request.RequestLimits;
import io.capstan.cql.catalog.SchemaRows;
import io.capstan.cql.session.CqlNode;
import io.capstan.cql.store.ClusterRowStore;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.GatewaySession;

/// Serves Cassandra's native protocol, version 4, on one node.
public final class CqlGateway implements Gateway.OverTcp {
    private final ClusterRowStore store;
    private final CqlNode sessions;

    public CqlGateway(GatewayNode node) {
        this(node, RequestLimits.MAX_VALUE_BYTES);
    }

    /// For simulations: with a lower limit on logged batches and conditional writes.
    public CqlGateway(GatewayNode node, int maxBatchBytes) {
        store = new ClusterRowStore(node, maxBatchBytes);
        sessions = new CqlNode(node, store);
    }

    /// Adds the shard programs that the gateway calls.
    public static ShardPrograms register(ShardPrograms programs) {
        return SchemaRows.register(programs);
    }

    @Override
    public void start() {
        store.start();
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
