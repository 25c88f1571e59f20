package io.capstan.server.config;

import io.capstan.server.gateway.GatewaySettings;
import io.capstan.server.postgres.PostgresSettings;
import io.capstan.serving.cluster.GatewayKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Settings of the ports for the clients of DynamoDB, Cassandra, etcd and Redis.
final class GatewaySchema {
    private static final Setting<String> DYNAMODB =
            listenSetting(GatewayKind.DYNAMODB, "DynamoDB's");
    private static final Setting<String> CQL = listenSetting(GatewayKind.CQL, "Cassandra's");
    private static final Setting<String> ETCD = listenSetting(GatewayKind.ETCD, "etcd's");
    private static final Setting<String> REDIS = listenSetting(GatewayKind.REDIS, "Redis's");

    static final Setting<Long> MAX_CONNECTIONS =
            Setting.of(
                    "gateway.max_connections",
                    "",
                    RangeType.count("connections", 1, 100_000),
                    new DefaultValue.Derived<>(
                            "like the default of sql.max_connections",
                            _ -> Optional.of((long) PostgresSettings.defaultMaxConnections())),
                    "The most connections to each of the ports for DynamoDB, CQL, etcd and Redis. One more is refused.");

    static final Setting<Duration> WRITE_TIMEOUT =
            Setting.of(
                    "gateway.write_timeout",
                    RangeType.time(Duration.ofSeconds(1), Duration.ofHours(1)),
                    GatewaySettings.DEFAULT_WRITE_TIMEOUT,
                    "A client of these ports that reads none of its answers, or leaves a large request incomplete, for this long is disconnected.");

    static final Setting<Duration> ETCD_RETENTION =
            Setting.of(
                    "etcd.auto_compaction_retention",
                    RangeType.time(Duration.ZERO, Duration.ofDays(365)),
                    Duration.ZERO,
                    "The node compacts etcd's history once it is older than this. With 0, it does not.");

    static final Setting<Long> ETCD_REVISIONS =
            Setting.of(
                    "etcd.auto_compaction_revisions",
                    RangeType.count("revisions", 0, 1_000_000_000),
                    0L,
                    "The node compacts etcd's history before the last so many revisions. With 0, it does not.");

    static final Setting<Long> ETCD_QUOTA =
            Setting.of(
                    "etcd.quota",
                    RangeType.size(0, 1L << 44),
                    0L,
                    "A write that would make etcd's history larger raises the alarm NOSPACE. With 0, there is no quota.");

    static final List<Setting<?>> ALL =
            List.of(
                    DYNAMODB,
                    CQL,
                    ETCD,
                    REDIS,
                    MAX_CONNECTIONS,
                    WRITE_TIMEOUT,
                    ETCD_RETENTION,
                    ETCD_REVISIONS,
                    ETCD_QUOTA);

    private GatewaySchema() {}

    private static Setting<String> listenSetting(GatewayKind kind, String whose) {
        return Setting.of(
                kind.word() + ".listen",
                "--" + kind.word(),
                new EndpointType(),
                new DefaultValue.None<>(),
                "The address for " + whose + " clients. Without it the port is closed.");
    }

    static Setting<String> listen(GatewayKind kind) {
        return switch (kind) {
            case DYNAMODB -> DYNAMODB;
            case CQL -> CQL;
            case ETCD -> ETCD;
            case REDIS -> REDIS;
        };
    }
}
