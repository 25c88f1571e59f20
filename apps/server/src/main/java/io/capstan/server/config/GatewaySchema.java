package io.capstan.server.config;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.kafka.store.KafkaSettings;
import io.capstan.server.gateway.GatewaySettings;
import io.capstan.server.postgres.PostgresSettings;
import io.capstan.zookeeper.session.ClientLimits;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Settings of the ports of gateways.
final class GatewaySchema {
    private static final Map<GatewayKind, Setting<String>> LISTEN =
            ofEach(GatewaySchema::listenSetting);
    private static final Map<GatewayKind, Setting<String>> ADVERTISE =
            ofEach(GatewaySchema::advertiseSetting);

    static final Setting<Long> MAX_CONNECTIONS =
            Setting.of(
                    "gateway.max_connections",
                    "",
                    RangeType.count("connections", 1, 100_000),
                    new DefaultValue.Derived<>(
                            "like the default of sql.max_connections",
                            _ -> Optional.of((long) PostgresSettings.defaultMaxConnections())),
                    "The most connections to each of the ports for DynamoDB, CQL, etcd, Redis, ZooKeeper and Kafka. One more is refused.");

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

    static final Setting<Long> ZOOKEEPER_REQUEST =
            Setting.of(
                    "zookeeper.max_request",
                    RangeType.size(64 << 10, ClientLimits.MAX_REQUEST_BYTES),
                    (long) ClientLimits.DEFAULT.requestBytes(),
                    "ZooKeeper's jute.maxbuffer. A longer request closes its connection.");

    private static final RangeType<Duration> SESSION_TIMEOUT =
            RangeType.time(Duration.ofSeconds(1), Duration.ofDays(1));

    static final Setting<Duration> ZOOKEEPER_MIN_TIMEOUT =
            Setting.of(
                    "zookeeper.min_session_timeout",
                    SESSION_TIMEOUT,
                    ClientLimits.DEFAULT.minSessionTimeout(),
                    "A client of ZooKeeper that asks for a shorter timeout gets this one.");

    static final Setting<Duration> ZOOKEEPER_MAX_TIMEOUT =
            Setting.of(
                    "zookeeper.max_session_timeout",
                    SESSION_TIMEOUT,
                    ClientLimits.DEFAULT.maxSessionTimeout(),
                    "A client of ZooKeeper that asks for a longer timeout gets this one. After a restore, new sessions wait for the longest timeout in use.");

    static final Setting<Boolean> KAFKA_AUTO_CREATE =
            Setting.of(
                    "kafka.auto_create_topics",
                    new SwitchType(),
                    KafkaSettings.DEFAULT.createsTopics(),
                    "Whether a client of Kafka creates a topic by using it, if its user may create it.");

    static final Setting<Long> KAFKA_PARTITIONS =
            Setting.of(
                    "kafka.default_partitions",
                    RangeType.count("partitions", 1, KafkaSettings.MAX_PARTITIONS),
                    (long) KafkaSettings.DEFAULT.defaultPartitions(),
                    "The partitions of a topic whose creator names no number.");

    static final Setting<Duration> KAFKA_REBALANCE_DELAY =
            Setting.of(
                    "kafka.rebalance_delay",
                    RangeType.time(Duration.ZERO, Duration.ofMinutes(5)),
                    KafkaSettings.DEFAULT.rebalanceDelay(),
                    "How long an empty consumer group waits for further members before it assigns partitions.");

    static final List<Setting<?>> ALL =
            Stream.of(
                            LISTEN.values(),
                            ADVERTISE.values(),
                            List.of(
                                    MAX_CONNECTIONS,
                                    WRITE_TIMEOUT,
                                    ETCD_RETENTION,
                                    ETCD_REVISIONS,
                                    ETCD_QUOTA,
                                    ZOOKEEPER_REQUEST,
                                    ZOOKEEPER_MIN_TIMEOUT,
                                    ZOOKEEPER_MAX_TIMEOUT,
                                    KAFKA_AUTO_CREATE,
                                    KAFKA_PARTITIONS,
                                    KAFKA_REBALANCE_DELAY))
                    .<Setting<?>>flatMap(Collection::stream)
                    .toList();

    private GatewaySchema() {}

    private static Setting<String> listenSetting(GatewayKind kind) {
        return Setting.of(
                kind.word() + ".listen",
                "--" + kind.word(),
                new EndpointType(),
                new DefaultValue.None<>(),
                "The address for "
                        + kind.description().port().server()
                        + "'s clients. Without it the port is closed.");
    }

    private static Setting<String> advertiseSetting(GatewayKind kind) {
        return Setting.of(
                kind.word() + ".advertise",
                "",
                new EndpointType(),
                new DefaultValue.None<>(),
                "The address at which clients reach "
                        + kind.word()
                        + ".listen, if a port mapping lies between them.");
    }

    private static Map<GatewayKind, Setting<String>> ofEach(
            Function<GatewayKind, Setting<String>> setting) {
        Map<GatewayKind, Setting<String>> all = new EnumMap<>(GatewayKind.class);
        for (GatewayKind kind : GatewayKind.values()) all.put(kind, setting.apply(kind));
        return all;
    }

    static Setting<String> listen(GatewayKind kind) {
        return Objects.requireNonNull(LISTEN.get(kind));
    }

    static Setting<String> advertise(GatewayKind kind) {
        return Objects.requireNonNull(ADVERTISE.get(kind));
    }
}
