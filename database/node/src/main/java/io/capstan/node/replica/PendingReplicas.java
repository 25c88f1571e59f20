package io.capstan.node.replica;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.node.Protocols;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.catalog.Catalog;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.shard.HeapStore;
import io.capstan.storage.shard.ShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The replicas of this node that wait to be opened, at most one per shard: newly created ones,
/// those that restart, and those whose table is not in the catalog yet.
///
/// Invariants
/// 1. A replica takes part only once its creation is durable in the store.
/// 2. A replica restarts only once everything it has written is durable.
/// 3. No replica is opened before the catalog has its table: only the table says which protocol it
///    uses.
/// 4. Only a replica named in the first descriptor of a new table's shard, or one that a split has
///    made, begins initialized; every other one begins uninitialized and is filled from a snapshot
///    or from the rows of others, or is a spare, which needs no state.
final class PendingReplicas {
    /// A new replica whose state is being written to disk.
    private record PendingCreation(ShardStore store, long flushTicket) {}

    /// A replica that restarts once everything it has written is durable.
    private record PendingRestart(ReplicaId replica, long logTicket, long flushTicket) {}

    /// A waiting replica that has a state.
    record StoredReplica(ReplicaId replica, ShardDescriptor descriptor) {}

    private final NodeId self;
    private final HostObserver observer;
    private final Catalog catalog;
    private final NodeLog log;
    private final KvStore kv;
    private final RowCaches rows;
    private final StoreWriter storeWriter;
    private final ReplicaFactory replicaFactory;
    private final SnapshotTransfers snapshots;
    private final SortedMap<ShardId, PendingCreation> creations = new TreeMap<>();
    private final SortedMap<ShardId, PendingRestart> restarts = new TreeMap<>();
    private final SortedMap<ShardId, ReplicaId> withoutTable = new TreeMap<>();
    private final SortedMap<ShardId, StoredReplica> stored = new TreeMap<>();
    private final SortedSet<ShardId> campaigns = new TreeSet<>();
    private final SortedSet<ShardId> withoutRoom = new TreeSet<>();
    private long catalogChangesChecked = -1;

    PendingReplicas(
            NodeId self,
            HostObserver observer,
            Catalog catalog,
            NodeLog log,
            KvStore kv,
            RowCaches rows,
            StoreWriter storeWriter,
            ReplicaFactory replicaFactory,
            SnapshotTransfers snapshots) {
        this.self = self;
        this.observer = observer;
        this.catalog = catalog;
        this.log = log;
        this.kv = kv;
        this.rows = rows;
        this.storeWriter = storeWriter;
        this.replicaFactory = replicaFactory;
        this.snapshots = snapshots;
    }

    boolean isEmpty() {
        return creations.isEmpty() && restarts.isEmpty() && withoutTable.isEmpty();
    }

    boolean has(ShardId shard) {
        return creations.containsKey(shard)
                || restarts.containsKey(shard)
                || withoutTable.containsKey(shard);
    }

    Stream<StoredReplica> withState() {
        return stored.values().stream().filter(each -> has(each.descriptor().shard()));
    }

    // ---- adding -----------------------------------------------------------------------------

    /// Creates the replica that the catalog's row names.
    void create(ShardDescriptor row, ReplicaId replica) {
        if (row.epoch() == 1 || row.configuration().isSpare(replica))
            create(replica, row, row.epoch());
        else createUninitialized(row, replica, row.epoch());
    }

    /// Creates an uninitialized replica, which was added in this epoch.
    void createUninitialized(ShardDescriptor row, ReplicaId replica, long epoch) {
        create(replica, uninitializedDescriptor(row), epoch);
    }

    private void create(ReplicaId replica, ShardDescriptor descriptor, long epoch) {
        ShardStore made =
                ShardStore.create(kv, replica, descriptor, epoch, rows.of(descriptor.shard()));
        creations.put(descriptor.shard(), new PendingCreation(made, storeWriter.create(made)));
    }

    static ShardDescriptor uninitializedDescriptor(ShardDescriptor row) {
        return new ShardDescriptor(
                row.shard(),
                row.table(),
                row.partitioning(),
                row.range(),
                0,
                List.of(),
                Configuration.ofVoters(List.of()));
    }

    /// Restarts the replica from its durable state.
    void restart(ShardDescriptor shard, ReplicaId replica) {
        stored.put(shard.shard(), new StoredReplica(replica, shard));
        restarts.put(
                shard.shard(),
                new PendingRestart(replica, log.lastTicket(), storeWriter.requestFlush()));
    }

    /// Starts the right half of a split once the batch of this turn is durable. `campaign`: it
    /// should become the first leader.
    void splitOff(ShardDescriptor right, ReplicaId replica, boolean campaign) {
        restart(right, replica);
        if (campaign) campaigns.add(right.shard());
    }

    // ---- taking those that can be opened ----------------------------------------------------

    /// All replicas without a known table, if the catalog has changed since the last call.
    SortedMap<ShardId, ReplicaId> takeWithoutTable() {
        SortedMap<ShardId, ReplicaId> taken = new TreeMap<>();
        if (catalog.changes() == catalogChangesChecked) return taken;
        catalogChangesChecked = catalog.changes();
        taken.putAll(withoutTable);
        withoutTable.clear();
        return taken;
    }

    /// The restarting replicas whose writes are all durable.
    SortedMap<ShardId, ReplicaId> takeRestartable() {
        SortedMap<ShardId, ReplicaId> taken = new TreeMap<>();
        restarts.forEach((shard, again) -> {
            if (log.durableTicket() >= again.logTicket()
                    && storeWriter.isFlushed(again.flushTicket()))
                taken.put(shard, again.replica());
        });
        restarts.keySet().removeAll(taken.keySet());
        return taken;
    }

    /// The new replicas whose creation is durable.
    List<ShardStore> takeCreated() {
        List<ShardStore> taken = new ArrayList<>();
        creations
                .values()
                .removeIf(bootstrap -> {
                    if (!storeWriter.isFlushed(bootstrap.flushTicket())) return false;
                    taken.add(bootstrap.store());
                    return true;
                });
        return taken;
    }

    /// Opens the replica with this state; if its table is unknown it goes on waiting. Throws
    /// [CorruptRecord] if it has lost persisted data.
    Optional<ReplicaSlot<?>> open(ShardStore store) {
        Optional<TablePolicy> policy = policyOf(store);
        if (policy.isEmpty()) {
            withoutTable.put(store.shard(), store.replica());
            stored.put(store.shard(), new StoredReplica(store.replica(), store.descriptor()));
            return Optional.empty();
        }
        ReplicationProtocol<? extends Message> protocol =
                Protocols.named(policy.get().replication()).orElseThrow();
        policy.get().quorum().ifPresent(quorum -> store.useConflictRule(quorum.conflict()));
        stored.remove(store.shard());
        if (TableProtocol.of(policy.get()).has(Trait.IN_MEMORY))
            return openInMemory(protocol, policy.get(), store);
        ReplicaSlot<?> slot =
                replicaFactory.open(
                        protocol,
                        policy.get(),
                        catalog.policyChange(tableOf(store)),
                        store,
                        snapshots.unfinished(store));
        if (campaigns.remove(store.shard()))
            slot.actor.offer(new ActorInput.TimerFired<>(Timer.CAMPAIGN));
        return Optional.of(slot);
    }

    /// Without room it waits like one without a table, unless it is only opened to be closed.
    private Optional<ReplicaSlot<?>> openInMemory(
            ReplicationProtocol<? extends Message> protocol,
            TablePolicy policy,
            ShardStore created) {
        ShardId shard = created.shard();
        boolean removed =
                catalog.shard(shard)
                        .filter(row ->
                                row.epoch() >= created.creationEpoch()
                                        && !row.configuration().contains(created.replica()))
                        .isPresent();
        if (!removed && !storeWriter.memory.fits(shard, policy)) {
            withoutTable.put(shard, created.replica());
            if (withoutRoom.add(shard))
                observer.actorStopped(
                        new ActorAddress(self, shard, created.replica()),
                        new CorruptRecord(storeWriter.memory.whyNotOpened(policy)));
            return Optional.empty();
        }
        withoutRoom.remove(shard);
        HeapStore memory = new HeapStore(shard);
        ReplicaSlot<?> slot =
                replicaFactory.openInMemory(
                        protocol, policy, catalog.policyChange(tableOf(created)), created, memory);
        storeWriter.memory.add(slot, memory, catalog.table(tableOf(created)).orElseThrow());
        return Optional.of(slot);
    }

    /// Memory was freed after the catalog had changed.
    void checkAgain() {
        if (!withoutRoom.isEmpty()) catalogChangesChecked = -1;
    }

    private Optional<TablePolicy> policyOf(ShardStore store) {
        if (store.shard().equals(ShardId.SYSTEM)) return Optional.of(TablePolicy.DEFAULT);
        return catalog.replicaPolicy(tableOf(store));
    }

    private TableId tableOf(ShardStore store) {
        return store.isUninitialized()
                ? catalog.shard(store.shard())
                        .map(ShardDescriptor::table)
                        .orElse(store.descriptor().table())
                : store.descriptor().table();
    }
}
