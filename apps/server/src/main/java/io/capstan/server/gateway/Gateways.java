package io.capstan.server.gateway;

import io.capstan.cql.CqlGateway;
import io.capstan.dynamo.DynamoGateway;
import io.capstan.etcd.EtcdGateway;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import java.util.Optional;

/// Makes the gateway of each kind.
final class Gateways {
    private Gateways() {}

    static Optional<Gateway> of(GatewayNode node) {
        return switch (node.kind()) {
            case DYNAMODB -> Optional.of(new DynamoGateway(node));

            case CQL -> Optional.of(new CqlGateway(node));

            case ETCD -> Optional.of(new EtcdGateway(node));
        };
    }
}
