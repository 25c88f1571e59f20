package io.capstan.server.config;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.locality.Locality;
import io.capstan.etcd.space.SpaceLimits;
import io.capstan.kafka.store.KafkaSettings;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.membership.liveness.LivenessOptions;
import io.capstan.node.host.HostOptions;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.Addresses;
import io.capstan.server.BootstrapSource;
import io.capstan.server.NodeSettings;
import io.capstan.server.gateway.GatewaySettings;
import io.capstan.server.job.AllowedDestinations;
import io.capstan.server.port.PortFailure;
import io.capstan.server.postgres.PostgresSettings;
import io.capstan.storage.log.LogOptions;
import io.capstan.zookeeper.session.ClientLimits;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Creates the settings that a node is started with from its configuration.
public final class NodeSettingsFactory {
    public static final String NAME_WHEN_ALONE = "local";

    private static final long NANOS_BELOW_A_MILLI = 999_999;

    private NodeSettingsFactory() {}

    /// Without a name and other nodes, a node that only this machine can reach is a cluster of its
    /// own. Elsewhere that would hide a missing file of settings.
    public static Configuration aloneUnlessNamed(Configuration given) {
        String address = given.of(NodeSchema.ADVERTISE);
        if (given.find(NodeSchema.NAME).isPresent()
                || given.find(NodeSchema.JOIN).isPresent()
                || !EndpointType.host(address).matches("localhost|127(\\.\\d+){3}|\\[?::1]?"))
            return given;
        return given.withDefault(NodeSchema.NAME, NAME_WHEN_ALONE)
                .withDefault(NodeSchema.JOIN, address);
    }

    /// For checks of a machine whose node has no name yet.
    public static Configuration withAnyName(Configuration given) {
        return aloneUnlessNamed(given).withDefault(NodeSchema.NAME, "NAME");
    }

    /// The address under which other nodes know this one.
    public static String advertised(Configuration given) {
        return given.of(NodeSchema.ADVERTISE);
    }

    /// A required setting that has no value; empty if there is none.
    public static Optional<ConfigError> missing(Configuration given) {
        Setting<String> name = NodeSchema.NAME;
        return given.find(name).isPresent()
                ? Optional.empty()
                : Optional.of(
                        new ConfigError(
                                new ConfigSource.Flag(name.flag()),
                                "a node needs a name: "
                                        + name.flag()
                                        + " NAME, "
                                        + name.environmentVariable()
                                        + ", or "
                                        + name.key()
                                        + " = NAME in the file"));
    }

    /// Resolves the addresses. No required setting may be [#missing]. Throws a [PortFailure] with a
    /// message for people if an address is unknown, or reachable from other machines without
    /// `insecure`.
    public static NodeSettings create(
            Configuration given, boolean heldDisk, Map<String, String> via) {
        return new NodeSettings(
                hostOptions(given),
                new BootstrapSource.JoinList(given.find(NodeSchema.JOIN).orElse(List.of())),
                resolveListenAddress(given, NodeSchema.LISTEN),
                resolveListenAddress(given, NodeSchema.ADMIN),
                sql(given),
                gateways(given),
                given.of(NodeSchema.DATA),
                heldDisk,
                number(given, NodeSchema.LOOPS),
                given.of(TelemetrySchema.LOG_FORMAT),
                given.find(TelemetrySchema.OTLP_ENDPOINT),
                via,
                given.find(NodeSchema.SAGA_HOSTS).orElse(AllowedHosts.NONE),
                given.find(NodeSchema.QUOTED_KEY_HOSTS).orElse(AllowedHosts.NONE),
                new AllowedDestinations(
                        given.find(NodeSchema.JOB_HOSTS).orElse(AllowedHosts.NONE),
                        given.find(NodeSchema.JOB_FOLDERS).orElse(List.of())),
                given.of(HostSchema.BLOCK_CACHE),
                given.of(SqlSchema.MEMORY_BUDGET));
    }

    /// The settings that have a value, for bug reports. A URL can contain a token.
    public static Map<String, String> withoutSecrets(Configuration given) {
        Map<String, String> shown = new TreeMap<>();
        for (Setting<?> setting : Schema.ALL)
            given.text(setting)
                    .ifPresent(text ->
                            shown.put(
                                    setting.key(),
                                    setting.type() instanceof HttpUrlType ? "(left out)" : text));
        return shown;
    }

    /// The OTLP address that receives the node's log lines, if any.
    public static Optional<String> logCollector(Configuration given) {
        return given.find(TelemetrySchema.LOG_OTLP_ENDPOINT);
    }

    /// The folder of certificates that the node must be launched with; empty if it is insecure.
    public static Optional<Path> certificates(Configuration given) {
        return given.find(NodeSchema.CERTS);
    }

    public static Optional<Path> keyFile(Configuration given) {
        return given.find(NodeSchema.KEY_FILE);
    }

    public static Duration keepaliveTimeout(Configuration given) {
        return given.of(NodeSchema.KEEPALIVE_TIMEOUT);
    }

    private static PostgresSettings sql(Configuration given) {
        return new PostgresSettings(
                given.find(SqlSchema.LISTEN).isPresent()
                        ? resolveListenAddress(given, SqlSchema.LISTEN)
                        : Addresses.loopback(0),
                given.source(SqlSchema.LISTEN) instanceof ConfigSource.Default,
                number(given, SqlSchema.MAX_CONNECTIONS),
                number(given, SqlSchema.MAX_THREADS),
                given.of(SqlSchema.WRITE_TIMEOUT),
                given.of(SqlSchema.MEMORY),
                given.of(SqlSchema.TEMPORARY_FILES),
                given.of(SqlSchema.MAX_SNAPSHOT_AGE));
    }

    private static GatewaySettings gateways(Configuration given) {
        SortedMap<GatewayKind, InetSocketAddress> ports = new TreeMap<>();
        for (GatewayKind kind : GatewayKind.values())
            if (given.find(GatewaySchema.listen(kind)).isPresent())
                ports.put(kind, resolveListenAddress(given, GatewaySchema.listen(kind)));
        SortedMap<GatewayKind, InetSocketAddress> mapped = new TreeMap<>();
        for (GatewayKind kind : GatewayKind.values())
            given.find(GatewaySchema.advertise(kind))
                    .ifPresent(at ->
                            mapped.put(
                                    kind,
                                    InetSocketAddress.createUnresolved(
                                            EndpointType.host(at), EndpointType.port(at))));
        return new GatewaySettings(
                ports,
                false,
                mapped,
                EndpointType.host(given.of(NodeSchema.ADVERTISE)),
                number(given, GatewaySchema.MAX_CONNECTIONS),
                given.of(GatewaySchema.WRITE_TIMEOUT),
                new SpaceLimits(
                        given.of(GatewaySchema.ETCD_RETENTION),
                        given.of(GatewaySchema.ETCD_REVISIONS),
                        given.of(GatewaySchema.ETCD_QUOTA)),
                new ClientLimits(
                        number(given, GatewaySchema.ZOOKEEPER_REQUEST),
                        given.of(GatewaySchema.ZOOKEEPER_MIN_TIMEOUT),
                        given.of(GatewaySchema.ZOOKEEPER_MAX_TIMEOUT)),
                new KafkaSettings(
                        given.of(GatewaySchema.KAFKA_AUTO_CREATE),
                        number(given, GatewaySchema.KAFKA_PARTITIONS),
                        given.of(GatewaySchema.KAFKA_REBALANCE_DELAY),
                        KafkaSettings.DEFAULT.cleanerPeriod()));
    }

    private static InetSocketAddress resolveListenAddress(
            Configuration given, Setting<String> setting) {
        InetSocketAddress at = Addresses.parse(given.of(setting));
        CrossChecks.checkExposure(given, setting, at)
                .ifPresent(why -> {
                    throw new PortFailure(why);
                });
        return at;
    }

    static HostOptions hostOptions(Configuration given) {
        return new HostOptions(
                given.of(NodeSchema.NAME),
                given.of(NodeSchema.ADVERTISE),
                admin(given),
                replication(given),
                given.of(HostSchema.STALL_AFTER),
                given.of(HostSchema.FLUSH_AFTER),
                given.of(HostSchema.ROW_CACHE),
                given.of(HostSchema.MEMORY_TABLES),
                new LivenessOptions(
                        given.of(HostSchema.LIVENESS_INTERVAL),
                        given.of(HostSchema.SUSPECT_AFTER),
                        given.of(HostSchema.DEAD_AFTER)),
                log(given),
                given.find(HostSchema.DEFAULT_LEVEL),
                given.find(NodeSchema.LOCALITY).orElse(Locality.NONE));
    }

    /// The advertised admin address. A node that listens on all interfaces advertises the host of
    /// its peer address. Empty if the system is still to choose the port.
    private static String admin(Configuration given) {
        return given.find(NodeSchema.ADMIN)
                .filter(at -> EndpointType.port(at) > 0)
                .map(at -> reachableHost(at, given) + ":" + EndpointType.port(at))
                .orElse("");
    }

    private static String reachableHost(String at, Configuration given) {
        return Addresses.parse(at).getAddress().isAnyLocalAddress()
                ? EndpointType.host(given.of(NodeSchema.ADVERTISE))
                : EndpointType.host(at);
    }

    private static ReplicationOptions replication(Configuration given) {
        return new ReplicationOptions(
                given.of(RaftSchema.HEARTBEAT_INTERVAL),
                given.of(RaftSchema.ELECTION_TIMEOUT),
                given.of(HostSchema.CLOCK_DRIFT),
                roundUpToMillis(given.of(HostSchema.CLOCK_ERROR)),
                number(given, RaftSchema.APPEND_ENTRIES),
                number(given, RaftSchema.APPEND_SIZE),
                number(given, RaftSchema.INFLIGHT_APPENDS),
                number(given, RaftSchema.INFLIGHT_SIZE),
                number(given, RaftSchema.UNCOMMITTED_ENTRIES),
                number(given, RaftSchema.UNCOMMITTED_SIZE),
                number(given, RaftSchema.PENDING_READS),
                number(given, RaftSchema.RETAINED_ENTRIES),
                number(given, RaftSchema.SNAPSHOT_CHUNK),
                number(given, RaftSchema.SNAPSHOTS_AT_ONCE),
                number(given, RaftSchema.SNAPSHOT_RATE),
                number(given, RaftSchema.PROMOTION_LAG),
                given.of(RaftSchema.QUIESCE_AFTER),
                given.of(RaftSchema.LEASES),
                ReplicationOptions.DEFAULT.maxCellRowBytes());
    }

    /// The log requests a flush after the same number of bytes as the store, so people set one
    /// value.
    private static LogOptions log(Configuration given) {
        return new LogOptions(
                number(given, HostSchema.SEGMENT_SIZE),
                number(given, HostSchema.MAX_SEGMENTS),
                number(given, HostSchema.RESERVE),
                number(given, HostSchema.CACHE),
                number(given, HostSchema.MOVE_SIZE),
                given.of(HostSchema.FLUSH_AFTER),
                given.of(HostSchema.KEEP_FREE));
    }

    private static int number(Configuration given, Setting<Long> setting) {
        return Math.toIntExact(given.of(setting));
    }

    /// Rounds up, so that the stated error is never too small.
    private static long roundUpToMillis(Duration error) {
        return error.plusNanos(NANOS_BELOW_A_MILLI).toMillis();
    }

    public static long scrubBytesPerSecond(Configuration configuration) {
        return configuration.of(HostSchema.SCRUB_RATE);
    }
}
