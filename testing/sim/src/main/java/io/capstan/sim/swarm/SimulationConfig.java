package io.capstan.sim.swarm;

import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.network.LinkProfile;
import io.capstan.storage.log.LogOptions;
import java.util.List;

/// The configuration of one run, without its schedule of faults.
///
/// - `nodes`: how many nodes the cluster has, in the places 1 to `nodes`; more than given if a
///   table has more replicas.
/// - `flushAfterBytes`: when a node flushes its store; with small values the log is compacted
///   early.
/// - `faultKinds`: the faults that may occur.
/// - `faultGapMillis`: the mean time between two faults. `roleFaultGapMillis`: the same for faults
///   that are aimed at a role.
/// - `faultPeriodMillis`: the period in which faults occur.
/// - `maxDriftPpm`: the largest drift of a clock from true time, in parts per million.
/// - `clockErrorMillis`: the largest error of a wall clock.
public record SimulationConfig(
        long seed,
        String protocol,
        int nodes,
        List<TableSpec> tables,
        WorkloadOptions workload,
        LinkProfile linkProfile,
        ReplicationOptions replication,
        long flushAfterBytes,
        LogOptions log,
        List<FaultKind> faultKinds,
        long faultGapMillis,
        long roleFaultGapMillis,
        long faultPeriodMillis,
        long maxDriftPpm,
        long clockErrorMillis) {
    /// The most nodes of a cluster.
    public static final int MAX_NODES = 7;

    public SimulationConfig {
        tables = List.copyOf(tables);
        for (TableSpec table : tables) nodes = Math.max(nodes, table.policy().replicas());
        faultKinds = List.copyOf(faultKinds);
    }

    public int shards() {
        return tables.stream().mapToInt(table -> table.policy().shards()).sum();
    }

    public SimulationConfig with(WorkloadOptions other) {
        return with(tables, other, replication, log);
    }

    public SimulationConfig with(List<TableSpec> others) {
        return with(others, workload, replication, log);
    }

    public SimulationConfig with(ReplicationOptions other) {
        return with(tables, workload, other, log);
    }

    /// Its nodes refuse writes with less free space on their disks.
    public SimulationConfig keepingFree(long bytes) {
        return with(
                tables,
                workload,
                replication,
                new LogOptions(
                        log.segmentBytes(),
                        log.maxSegments(),
                        log.reserveBytes(),
                        log.cacheBytes(),
                        log.moveBytes(),
                        log.maxUnflushedStoreBytes(),
                        bytes));
    }

    public SimulationConfig withFaults(List<FaultKind> kinds, long periodMillis) {
        return withFaults(kinds, periodMillis, 1);
    }

    /// The faults also occur so many times as seldom.
    public SimulationConfig withFaults(List<FaultKind> kinds, long periodMillis, int rarity) {
        return new SimulationConfig(
                seed,
                protocol,
                nodes,
                tables,
                workload,
                linkProfile,
                replication,
                flushAfterBytes,
                log,
                kinds,
                rarity * faultGapMillis,
                rarity * roleFaultGapMillis,
                periodMillis,
                maxDriftPpm,
                clockErrorMillis);
    }

    private SimulationConfig with(
            List<TableSpec> otherTables,
            WorkloadOptions otherLoad,
            ReplicationOptions options,
            LogOptions otherLog) {
        return new SimulationConfig(
                seed,
                protocol,
                nodes,
                otherTables,
                otherLoad,
                linkProfile,
                options,
                flushAfterBytes,
                otherLog,
                faultKinds,
                faultGapMillis,
                roleFaultGapMillis,
                faultPeriodMillis,
                maxDriftPpm,
                clockErrorMillis);
    }

    @Override
    public String toString() {
        return nodes
                + " nodes, "
                + shards()
                + " shards x "
                + tables.stream().mapToInt(table -> table.policy().replicas()).max().orElse(0)
                + ", "
                + workload.clients()
                + " clients on "
                + workload.keys()
                + " keys, leases "
                + (replication.leases() ? "on" : "off")
                + ", log keeps "
                + replication.retainedEntries()
                + ", faults "
                + faultKinds.stream().map(FaultKind::word).toList();
    }
}
