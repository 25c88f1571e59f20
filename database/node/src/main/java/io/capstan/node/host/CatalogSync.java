package io.capstan.node.host;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.ConfirmedSteps;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.membership.liveness.LivenessActor;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogFetcher;
import io.capstan.node.catalog.CatalogFile;
import io.capstan.node.catalog.SystemGroupLookup;
import io.capstan.node.control.ReplicaReplacer;
import io.capstan.node.dispatch.NodeActors;
import io.capstan.node.dispatch.ReplicaEvents;
import io.capstan.node.dispatch.RequestDispatcher;
import io.capstan.node.handshake.PeerProcesses;
import io.capstan.node.replica.ReplicaFences;
import io.capstan.node.replica.ReplicaPolicies;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Applies catalog changes to the rest of the node, once per turn: to the replicas, the peers, the
/// rows to publish, and the copy on disk.
///
/// Nothing here looks at every shard, so the cost of a change does not grow with their number.
final class CatalogSync implements HostPart {
    /// The ticket of the catalog file's sync; the log's tickets are positive.
    static final long TICKET = -2;

    /// How long a changed catalog waits for more changes before it is written.
    private static final long SAVE_AFTER_NANOS = 100_000_000L;

    /// How long to wait after the disk did not take it.
    private static final long SAVE_RETRY_NANOS = 1_000_000_000L;

    private final Catalog catalog;
    private final CatalogFile file;
    private final Disk disk;
    private final Replicas replicas;
    private final ReplicaPolicies policies;
    private final ReplicaFences fences;
    private final NodeActors actors;
    private final RequestDispatcher requests;
    private final ReplicaEvents events;
    private final ResourceMonitor resources;
    private final PeerProcesses peers;
    private final SystemGroupLookup lookup;
    private final HostObserver observer;
    private long changesSeen = -1;
    private long nodeChangesSeen = -1;
    private long changesReported = -1;
    private long savedChanges;
    private long saveAtNanos = Long.MAX_VALUE;
    private boolean saving;
    private boolean catalogConfirmed;

    // The steps to confirm: in the catalog, in the file that is being synced, and on disk.
    private List<ConfirmedSteps.Step> runningSteps = List.of();
    private List<ConfirmedSteps.Step> writtenSteps = List.of();
    private List<ConfirmedSteps.Step> durableSteps = List.of();

    CatalogSync(
            Catalog catalog,
            CatalogFile file,
            Disk disk,
            Replicas replicas,
            ReplicaPolicies policies,
            NodeActors actors,
            RequestDispatcher requests,
            ReplicaEvents events,
            ResourceMonitor resources,
            PeerProcesses peers,
            SystemGroupLookup lookup,
            HostObserver observer) {
        this.peers = peers;
        this.catalog = catalog;
        this.file = file;
        this.disk = disk;
        this.replicas = replicas;
        this.policies = policies;
        fences = new ReplicaFences(requests.self(), catalog, replicas);
        this.actors = actors;
        this.requests = requests;
        this.events = events;
        this.resources = resources;
        this.lookup = lookup;
        this.observer = observer;
        savedChanges = catalog.changes();
    }

    /// Tells the observer of new nodes and addresses.
    void reportNodes() {
        long changes = catalog.changes() + peers.changes();
        if (changes == nodeChangesSeen) return;
        observer.nodesChanged(peers.nodes());
        catalog.keysChangedSince(changesReported)
                .ifPresentOrElse(this::reportTables, () -> reportTables(catalog.rows().keySet()));
        changesReported = catalog.changes();
        nodeChangesSeen = changes;
    }

    private void reportTables(Set<Bytes> changedKeys) {
        boolean tablesChanged = false;
        for (Bytes key : changedKeys) {
            tablesChanged |= CatalogKeys.isTable(key) || key.startsWith(TableCopy.PREFIX);
            if (!CatalogKeys.isShard(key)) continue;
            ShardId shard = new ShardId(key.longAt(CatalogKeys.SHARDS.length()));
            observer.shardChanged(shard, catalog.shard(shard).map(ShardDescriptor::table));
        }
        if (tablesChanged) observer.tablesChanged(catalog.tables());
    }

    @Override
    public void run(CurrentTime now) {
        long nowNanos = now.monotonicNanos();
        for (ReplicaSlot<?> closed : replicas.syncWithCatalog()) events.closed(closed);
        for (ReplicaSlot<?> opened : replicas.openPending()) {
            events.opened(opened);
            resources.sendCurrentState(opened);
        }
        if (replicas.lost().takeChangedFlag())
            requests.fireNow(actors.replicaReplacerSlot, ReplicaReplacer.REPLACE);
        if (catalog.changes() != changesSeen) {
            changesSeen = catalog.changes();

            actors.liveness.setPeers(
                    catalog.nodes().stream().map(NodeEntry::id).toList(), partners());
            events.publishCatalog(actors.catalogPublisher.hasWork());
            events.runJobs(actors.jobRunner.hasWork());
            events.followEpochs();
            events.restartOutdated();
            for (ReplicaSlot<?> slot : policies.follow(nowNanos))
                events.restart(slot, "its table's policy changes");
            List<ConfirmedSteps.Step> before = runningSteps;
            runningSteps =
                    steps(catalog.runningPolicyChanges().stream(), catalog.copies().stepsToDrain());
            // Writers wait until the fence is on disk.
            if (fences.follow(now) || !before.containsAll(catalog.copies().stepsToStore()))
                saveAtNanos = nowNanos;
            if (runningSteps.isEmpty()) actors.catalogPublisher.completed(List.of());
        }
        if (!runningSteps.isEmpty()) confirmSteps(now);
        // The catalog may equal the bootstrap rows and still come from the system table now. Only
        // from here on can a joining node see that its row is missing.
        if (!catalogConfirmed && catalog.version() > 0) {
            catalogConfirmed = true;
            events.publishCatalog(actors.catalogPublisher.hasWork());
            events.runJobs(actors.jobRunner.hasWork());
        }
        actors.liveness.setCatalogVersion(catalog.version());
        ReplicaSlot<?> system = replicas.running(ShardId.SYSTEM);
        actors.catalogFetcher.systemReplicaHere(
                system != null && system.store.descriptor().epoch() > 0);
        save(nowNanos);
    }

    /// A step is confirmed only once it is on disk, so that no restart brings an earlier one back.
    private void confirmSteps(CurrentTime now) {
        if (!saving && !durableSteps.containsAll(runningSteps)) savedChanges = -1;
        List<ConfirmedSteps.Step> completed =
                steps(
                        catalog.runningPolicyChanges().stream().filter(policies::hasCompleted),
                        fences.drained(now, requests.ofReplicas()));
        events.publishCatalog(
                actors.catalogPublisher.completed(
                        completed.stream().filter(durableSteps::contains).toList()));
    }

    private List<ConfirmedSteps.Step> steps(
            Stream<PolicyChange> changes, Collection<ConfirmedSteps.Step> ofFences) {
        return Stream.of(
                        changes.map(ConfirmedSteps.Step::of),
                        ofFences.stream(),
                        catalog.copies().stepsToStore().stream())
                .flatMap(steps -> steps)
                .toList();
    }

    /// The nodes that share a shard with this one; empty in a small cluster, where all nodes are
    /// linked anyway.
    private SortedSet<NodeId> partners() {
        SortedSet<NodeId> partners = new TreeSet<>();
        if (catalog.nodes().size() <= LivenessActor.SMALL_CLUSTER) return partners;
        NodeId self = actors.livenessSlot.address.node();
        for (ShardDescriptor shard : catalog.shardsOn(self).values())
            for (Member member : shard.members()) partners.add(member.node());
        return partners;
    }

    /// Fetches the catalog if a peer has reported a newer one, and looks for the system group if
    /// fetching makes no progress.
    void catchUp(CurrentTime now) {
        long newest = actors.liveness.newestCatalogVersion();
        if (actors.catalogFetcher.peerVersionSeen(newest))
            requests.fireNow(actors.catalogFetcherSlot, CatalogFetcher.FETCH);
        lookup.askIfDue(newest, now.monotonicNanos());
    }

    /// Saves the catalog without waiting for more changes.
    void saveNow(long nowNanos) {
        if (saving || catalog.changes() == savedChanges) return;
        saveAtNanos = nowNanos;
        save(nowNanos);
    }

    /// Saves the catalog if that is due; if the disk has no room, tries again later.
    private void save(long nowNanos) {
        if (saving || catalog.changes() == savedChanges) return;
        if (saveAtNanos == Long.MAX_VALUE) saveAtNanos = nowNanos + SAVE_AFTER_NANOS;
        if (nowNanos < saveAtNanos) return;
        Optional<String> toSync = file.save(catalog);
        saving = toSync.isPresent();
        saveAtNanos = saving ? Long.MAX_VALUE : nowNanos + SAVE_RETRY_NANOS;
        if (saving) savedChanges = catalog.changes();
        writtenSteps = runningSteps;
        toSync.ifPresent(name -> disk.sync(name, TICKET));
    }

    /// Whether there are unsaved changes and no save is planned or running.
    boolean isUnsaved() {
        return !saving && catalog.changes() != savedChanges && saveAtNanos == Long.MAX_VALUE;
    }

    void saved() {
        durableSteps = writtenSteps;
        saving = false;
    }

    void saveFailed() {
        file.syncFailed();
        saving = false;
    }

    @Override
    public long nextTimerNanos() {
        return Math.min(saving ? Long.MAX_VALUE : saveAtNanos, fences.nextCheckNanos());
    }
}
