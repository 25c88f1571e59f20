package io.capstan.node.host;

import io.capstan.core.id.ShardId;
import io.capstan.core.keys.PublicKeys;
import io.capstan.node.catalog.BootstrapRows;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogFile;
import io.capstan.node.catalog.MemberVersions;
import io.capstan.node.control.job.HandOver;
import io.capstan.node.keys.NodeKeys;
import io.capstan.node.replica.AppliedBytes;
import io.capstan.node.replica.LogMending;
import io.capstan.node.replica.LogWriter;
import io.capstan.node.replica.MemoryTables;
import io.capstan.node.replica.ReplicaFactory;
import io.capstan.node.replica.Replicas;
import io.capstan.node.replica.RowCaches;
import io.capstan.node.replica.SnapshotTransfers;
import io.capstan.node.replica.StateFetches;
import io.capstan.node.replica.StoreWriter;
import io.capstan.node.replica.VersionGc;
import io.capstan.node.router.CachedLocalities;
import io.capstan.node.version.ClusterVersionTracker;
import io.capstan.storage.log.LogRecovery;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.shard.StoreJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The second step of the [HostWiring]: what the node keeps in its data folder, which is the log,
/// the store, the copy of the catalog, the cluster's version and its keys, and the replicas.
final class StorageWiring {
    final LogWriter log;
    final MemoryTables memory;
    final AppliedBytes applied;
    final StoreWriter store;
    final RowCaches rows;
    final SnapshotTransfers snapshots;
    final VersionGc versionGc;
    final StoreJob.Runner readers;
    final CatalogFile file;
    final MemberVersions members = new MemberVersions();
    final ClusterVersionTracker versions;
    final NodeKeys keys;
    final Replicas replicas;
    final StateFetches fetches;
    final ResourceMonitor resources;

    StorageWiring(BaseWiring base, Consumer<PublicKeys> publishKeys) {
        HostOptions options = base.options;
        Ports ports = base.ports;
        Catalog catalog = base.catalog;
        LogRecovery recovered = NodeLog.recover(ports.disk(), options.log());
        NodeLog nodeLog = recovered.log();
        log = new LogWriter(nodeLog, base.tickets, base.tracer, options.diskStallAfter().toNanos());
        memory =
                new MemoryTables(
                        options.memoryTableBytes(),
                        options.replication().snapshotChunkBytes(),
                        this::activeVersion);
        applied =
                new AppliedBytes(
                        ports.programs().limits().turnBytes(), ports.memory(), ports.loops());
        store =
                new StoreWriter(
                        ports.store(),
                        nodeLog,
                        this::activeVersion,
                        options.flushAfterBytes(),
                        memory,
                        applied,
                        base.stripes);
        rows = new RowCaches(options.rowCacheBytes(), base.stripes);
        readers = (job, then) -> base.reads.start(job, _ -> then.run());
        snapshots =
                new SnapshotTransfers(
                        ports.store(),
                        rows,
                        store,
                        log,
                        readers,
                        options.replication().snapshotChunkBytes());
        versionGc =
                new VersionGc(store, catalog, readers, this::activeVersion, base.clock::isReliable);
        file = new CatalogFile(ports.disk(), this::activeVersion);
        catalog.replaceAll(BootstrapRows.of(base.identity.initialCluster()), 0);
        file.load(catalog);
        if (!base.mayChangeRegion)
            StartRefusals.requireRegion(catalog, base.self, base.options.locality());
        examine(recovered, base);
        versions =
                new ClusterVersionTracker(
                        base.self,
                        base.program.supported(),
                        catalog,
                        members,
                        ports.disk(),
                        ports.store());
        keys = new NodeKeys(catalog, ports.disk(), ports.entropy(), publishKeys);
        replicas =
                new Replicas(
                        base.self,
                        catalog,
                        log,
                        ports.store(),
                        rows,
                        store,
                        new ReplicaFactory(
                                base.self,
                                nodeLog,
                                base.random.stream("replicas"),
                                options.replication(),
                                base.stripes,
                                base.timers,
                                base.runQueue,
                                versions,
                                base.stripes.oneEach(() -> new CachedLocalities(catalog)),
                                base.stripes.oneEach(keys::newKeyring),
                                ports.programs(),
                                (shard, node) -> HandOver.mustHandOver(catalog, shard, node),
                                base.outdated),
                        snapshots,
                        base.outdated,
                        base.observer);
        fetches =
                new StateFetches(
                        base.self,
                        catalog,
                        replicas,
                        nodeLog,
                        ports.store(),
                        store,
                        snapshots,
                        base.sender::send,
                        versions);
        resources =
                new ResourceMonitor(
                        log, store, replicas, base.observer, base.reads, options.diskStallAfter());
    }

    /// Reports what is wrong with the log, and mends it or refuses to start.
    private static void examine(LogRecovery recovered, BaseWiring base) {
        List<String> findings = new ArrayList<>(recovered.report().problems());
        if (!findings.isEmpty() && recovered.report().truncatedBytes() > 0)
            findings.add(recovered.report().truncatedBytes() + " bytes were cut off its end");
        var mending = new LogMending(recovered.log(), base.ports.store(), base.catalog);
        findings.addAll(mending.dropAppliedEntries());
        mending.trustNewReplicasIfAlone();
        Optional<String> loss = base.folder.position().lossOf(recovered.log());
        if (loss.isPresent()) {
            List<ShardId> kept = base.outdated.addAllAfterLoss(base.self);
            if (!base.trustsData) StartRefusals.requireRefill(loss.get(), kept, base.catalog);
            mending.continueAfterStore();
            findings.add(loss.get() + "; shards with enough other replicas refill theirs");
        }
        if (!findings.isEmpty()) base.observer.logDamaged(findings);
    }

    /// For the objects that are created before [#versions].
    private int activeVersion() {
        return versions.active();
    }
}
