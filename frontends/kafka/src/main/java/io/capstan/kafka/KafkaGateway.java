package io.capstan.kafka;

import io.capstan.kafka.store.KafkaSettings;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.GatewaySession;

public final class KafkaGateway implements Gateway.OverTcp {
    public KafkaGateway(GatewayNode node, KafkaSettings settings) {}

    public static ShardPrograms register(ShardPrograms programs) {
        return programs;
    }

    @Override
    public GatewaySession open(ClientConnection connection, RemoteClient client) {
        return connection::close;
    }
}
