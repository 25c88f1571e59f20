package io.capstan.server.gateway;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Invariant;
import io.capstan.core.gateway.Gateways;
import io.capstan.cql.CqlGateway;
import io.capstan.dynamo.DynamoGateway;
import io.capstan.dynamo.program.DynamoPrograms;
import io.capstan.etcd.EtcdGateway;
import io.capstan.etcd.keyspace.KeyspaceProgram;
import io.capstan.kafka.KafkaGateway;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.program.WorkLimits;
import io.capstan.redis.RedisGateway;
import io.capstan.server.telemetry.ResidentMemory;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.session.ClientConnection;
import io.capstan.zookeeper.ZooKeeperGateway;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/// The entries into a gateway's module.
///
/// @param refusal tells a client why it is not served, unless HTTP does that
public record GatewayCode(
        UnaryOperator<ShardPrograms> programs,
        BiFunction<GatewayNode, GatewaySettings, Gateway> gateway,
        BiConsumer<ClientConnection, String> refusal) {
    private GatewayCode(
            UnaryOperator<ShardPrograms> programs,
            BiFunction<GatewayNode, GatewaySettings, Gateway> gateway) {
        this(programs, gateway, (connection, _) -> connection.close());
    }

    static GatewayCode of(GatewayKind kind) {
        return switch (kind) {
            case DYNAMODB ->
                    new GatewayCode(DynamoPrograms::register, (node, _) -> new DynamoGateway(node));
            case CQL ->
                    new GatewayCode(
                            CqlGateway::register,
                            (node, _) -> new CqlGateway(node),
                            Refusals::answerCql);
            case ETCD ->
                    new GatewayCode(
                            KeyspaceProgram::register,
                            (node, settings) ->
                                    new EtcdGateway(node, ResidentMemory::bytes, settings.etcd()));
            case REDIS ->
                    new GatewayCode(
                            RedisGateway::register,
                            (node, _) -> new RedisGateway(node),
                            Refusals::answerRedis);
            case ZOOKEEPER ->
                    new GatewayCode(
                            ZooKeeperGateway::register,
                            (node, settings) ->
                                    new ZooKeeperGateway(
                                            node, settings.zookeeper(), WorkLimits.FULL));
            case KAFKA ->
                    new GatewayCode(
                            KafkaGateway::register,
                            (node, settings) -> new KafkaGateway(node, settings.kafka()));
        };
    }

    /// Every node has the shard programs of all gateways, whichever ports it opens, because any
    /// replica must be able to apply their entries.
    public static ShardPrograms allPrograms() {
        ShardPrograms all = ShardPrograms.BUILT_IN;
        for (GatewayKind kind : GatewayKind.values()) {
            // Otherwise the node would not protect the gateway's tables.
            Invariant.check(
                    Gateways.ALL.contains(kind.description()),
                    "META-INF/services does not register the gateway %s",
                    kind);
            all = of(kind).programs.apply(all);
        }
        return all;
    }
}
