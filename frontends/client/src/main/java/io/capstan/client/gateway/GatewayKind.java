package io.capstan.client.gateway;

import io.capstan.core.Internal;
import io.capstan.core.format.Feature;
import io.capstan.core.gateway.GatewayProvider;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The protocols that gateways serve besides PostgreSQL's. Every list of gateways is derived from
/// this one.
@Internal
public enum GatewayKind {
    DYNAMODB(new DynamoDescription()),
    CQL(new CqlDescription()),
    ETCD(new EtcdDescription()),
    REDIS(new RedisDescription()),
    ZOOKEEPER(new ZooKeeperDescription()),
    KAFKA(new KafkaDescription());

    /// Tells the database of them.
    public static final class Registration implements GatewayProvider {
        @Override
        public List<GatewayDescription> gateways() {
            return Stream.of(values()).map(GatewayKind::description).toList();
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // A description has no state.
    private final GatewayDescription description;

    GatewayKind(GatewayDescription description) {
        this.description = description;
    }

    /// The gateway that keeps this table, if any.
    public static Optional<GatewayDescription> keeping(String table, boolean keepsPrefixes) {
        return Stream.of(values())
                .map(GatewayKind::description)
                .filter(its -> keepsPrefixes && its.claims(table))
                .findFirst();
    }

    public GatewayDescription description() {
        return description;
    }

    public String word() {
        return description.word();
    }

    public boolean isOverHttp() {
        return description.port().isOverHttp();
    }

    public Feature feature() {
        return description.feature();
    }

    public String displayName() {
        return description.displayName();
    }
}
