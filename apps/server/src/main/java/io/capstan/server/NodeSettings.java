package io.capstan.server;

import io.capstan.node.host.HostOptions;
import io.capstan.saga.http.AllowedHosts;
import io.capstan.server.gateway.GatewaySettings;
import io.capstan.server.job.AllowedDestinations;
import io.capstan.server.port.store.RocksStore;
import io.capstan.server.postgres.PostgresSettings;
import io.capstan.server.telemetry.LogFormat;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// The settings that one node is started with.
///
/// - `host`: its name, its advertised address, and the tuning of its parts.
/// - `bootstrapSource`: how it finds its cluster.
/// - `listen`: where it listens for peers and clients.
/// - `admin`: where it listens for HTTP requests of people and tools.
/// - `sql`: its port for PostgreSQL clients.
/// - `gateways`: its ports for the clients of DynamoDB, Cassandra, etcd, Redis, ZooKeeper and
///   Kafka.
/// - `data`: its folder.
/// - `loseUnsyncedWrites`: keep unsynced bytes in process memory, so that `kill -9` reveals a
///   missing sync ([io.capstan.server.port.disk.UnsyncedLossDisk]).
/// - `loops`: number of event loops, 1 to [io.capstan.server.port.network.EventLoops#MAX].
/// - `logFormat`: the format of log lines, if the process runs this node alone.
/// - `otlpEndpoint`: the OTLP/HTTP address that receives spans of traced requests, if any.
/// - `dialOverrides`: replaces the dialled address of some peers; tests put proxies there.
/// - `sagaHosts`: the hosts that the HTTP steps of sagas may call.
/// - `quotedKeyHosts`: those that get idempotency keys in quotes.
/// - `jobDestinations`: the hosts and folders that sinks and backups may use.
/// - `blockCacheBytes`: the memory for blocks of the store's files, outside the heap.
/// - `memoryBytes`: the limit of its [io.capstan.kernel.memory.NodeMemory].
public record NodeSettings(
        HostOptions host,
        BootstrapSource bootstrapSource,
        InetSocketAddress listen,
        InetSocketAddress admin,
        PostgresSettings sql,
        GatewaySettings gateways,
        Path data,
        boolean loseUnsyncedWrites,
        int loops,
        LogFormat logFormat,
        Optional<String> otlpEndpoint,
        Map<String, String> dialOverrides,
        AllowedHosts sagaHosts,
        AllowedHosts quotedKeyHosts,
        AllowedDestinations jobDestinations,
        long blockCacheBytes,
        long memoryBytes) {
    public NodeSettings {
        dialOverrides = Map.copyOf(dialOverrides);
    }

    /// Settings with the SQL port on any free loopback port.
    public NodeSettings(
            HostOptions host,
            BootstrapSource bootstrapSource,
            InetSocketAddress listen,
            InetSocketAddress admin,
            Path data,
            boolean loseUnsyncedWrites,
            int loops,
            LogFormat logFormat,
            Optional<String> otlpEndpoint,
            Map<String, String> dialOverrides) {
        this(
                host,
                bootstrapSource,
                listen,
                admin,
                PostgresSettings.onLoopback(0),
                GatewaySettings.NONE,
                data,
                loseUnsyncedWrites,
                loops,
                logFormat,
                otlpEndpoint,
                dialOverrides,
                AllowedHosts.NONE,
                AllowedHosts.NONE,
                AllowedDestinations.NONE,
                RocksStore.SMALL_CACHE_BYTES,
                defaultMemoryBytes());
    }

    /// Three eighths of the heap, in MiB. The rest is for caches, messages and garbage.
    public static long defaultMemoryBytes() {
        return (Runtime.getRuntime().maxMemory() / 8 * 3) >> 20 << 20;
    }

    /// The address to dial for a peer that is known by this one.
    InetSocketAddress dial(String address) {
        return Addresses.peer(dialOverrides.getOrDefault(address, address));
    }
}
