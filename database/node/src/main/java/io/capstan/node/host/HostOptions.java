package io.capstan.node.host;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.locality.Locality;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.membership.liveness.LivenessOptions;
import io.capstan.storage.log.LogOptions;
import java.time.Duration;
import java.util.Optional;

/// The settings of one node.
///
/// - `name`, `address`: the node's name and the address for its peers; both unique in the cluster.
///   If the [initial cluster][io.capstan.node.identity.InitialCluster] contains the name, the node
///   is that founder; else it joins, under an id that it draws itself.
/// - `adminAddress`: the HTTP address of its admin port as others reach it, for the catalog; empty:
///   none.
/// - `replication`: for every log-based replica here.
/// - `diskStallAfter`: if a sync takes longer, the disk counts as stalled and leaders here transfer
///   their leadership. Default 2 s.
/// - `flushAfterBytes`: the store is flushed once it has more unflushed bytes, so that a quiet
///   shard never pins the log. Default 128 MiB.
/// - `rowCacheBytes`: the memory for recently read rows ([io.capstan.storage.shard.RowCache]).
///   Default 64 MiB.
/// - `memoryTableBytes`: the memory for the replicas of memory tables. Default 256 MiB.
/// - `liveness`: the heartbeats between nodes, and how long silence is tolerated.
/// - `log`: segments, reserve and cache of the node's log.
/// - `defaultLevel`: the default level of tables created without one; empty: the default of their
///   policy.
/// - `locality`: its region and zone, for the catalog.
public record HostOptions(
        String name,
        String address,
        String adminAddress,
        ReplicationOptions replication,
        Duration diskStallAfter,
        long flushAfterBytes,
        long rowCacheBytes,
        long memoryTableBytes,
        LivenessOptions liveness,
        LogOptions log,
        Optional<Consistency> defaultLevel,
        Locality locality) {
    public HostOptions {
        Invariant.check(!name.isEmpty(), "a node without a name");
        Invariant.check(!diskStallAfter.isNegative(), "disk stall after %s", diskStallAfter);
        Invariant.check(flushAfterBytes > 0, "flush after %s bytes", flushAfterBytes);
    }

    /// The defaults under this name and address.
    public static HostOptions named(String name, String address) {
        return new HostOptions(
                name,
                address,
                "",
                ReplicationOptions.DEFAULT,
                Duration.ofSeconds(2),
                128L << 20,
                64L << 20,
                256L << 20,
                LivenessOptions.DEFAULT,
                LogOptions.DEFAULT,
                Optional.empty(),
                Locality.NONE);
    }

    public HostOptions with(ReplicationOptions other) {
        return new HostOptions(
                name,
                address,
                adminAddress,
                other,
                diskStallAfter,
                flushAfterBytes,
                rowCacheBytes,
                memoryTableBytes,
                liveness,
                log,
                defaultLevel,
                locality);
    }

    public HostOptions withAdminAddress(String other) {
        return new HostOptions(
                name,
                address,
                other,
                replication,
                diskStallAfter,
                flushAfterBytes,
                rowCacheBytes,
                memoryTableBytes,
                liveness,
                log,
                defaultLevel,
                locality);
    }

    public HostOptions with(Locality other) {
        return new HostOptions(
                name,
                address,
                adminAddress,
                replication,
                diskStallAfter,
                flushAfterBytes,
                rowCacheBytes,
                memoryTableBytes,
                liveness,
                log,
                defaultLevel,
                other);
    }

    public HostOptions with(LogOptions other) {
        return new HostOptions(
                name,
                address,
                adminAddress,
                replication,
                diskStallAfter,
                flushAfterBytes,
                rowCacheBytes,
                memoryTableBytes,
                liveness,
                other,
                defaultLevel,
                locality);
    }

    public HostOptions withRowCacheUpTo(long bytes) {
        return new HostOptions(
                name,
                address,
                adminAddress,
                replication,
                diskStallAfter,
                flushAfterBytes,
                Math.min(rowCacheBytes, bytes),
                memoryTableBytes,
                liveness,
                log,
                defaultLevel,
                locality);
    }
}
