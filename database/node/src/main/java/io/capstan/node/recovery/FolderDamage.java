package io.capstan.node.recovery;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.KvBatch;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.handshake.LogPosition;
import io.capstan.node.replica.Replicas;
import io.capstan.storage.log.EntryReadResult;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.log.ReplicaLog;
import io.capstan.storage.recovery.ReplicaRecovery;
import io.capstan.storage.shard.KeptState;
import io.capstan.storage.shard.RowCache;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.StateSalvage;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds the replicas of a survivor that have lost data, and puts what is left of their states into
/// its draft.
final class FolderDamage {
    private static final int PAGE_BYTES = 4 << 20;

    /// The shards whose replica here could not start, each with the rows that its state may lack.
    final SortedMap<ShardId, List<KeyRange>> shards = new TreeMap<>();

    private final NodeLog log;
    private final DraftStore store;
    private final Catalog catalog;
    private final boolean isShortened;

    FolderDamage(NodeLog log, DraftStore store, Catalog catalog, Disk disk) {
        this.log = log;
        this.store = store;
        this.catalog = catalog;
        isShortened = new LogPosition(disk).lossOf(log).isPresent();
    }

    /// Whether the replica's log has lost nothing. Ask before entries are applied.
    boolean hasWholeLog(ShardStore state) {
        boolean isWhole = !isShortened && ReplicaRecovery.loss(log, state).isEmpty();
        if (!isWhole) shards.putIfAbsent(state.shard(), List.of());
        return isWhole;
    }

    /// For a shard that has no state in the draft. `kept`: those of all shards.
    void salvage(ShardDescriptor row, NodeId self, List<KeptState> kept) {
        List<ReplicaId> own =
                row.members().stream()
                        .filter(member -> member.node().equals(self))
                        .map(Member::replica)
                        .toList();
        Optional<ReplicaLog> known =
                own.stream()
                        .flatMap(replica -> log.replica(row.shard(), replica).stream())
                        .filter(each -> !each.isClosed())
                        .findFirst();
        KvBatch batch = new KvBatch();
        if (!isShortened && known.isPresent() && Replicas.beginsWith(row, known.get(), catalog)) {
            ShardStore.create(store, known.get().replica(), row, row.epoch(), new RowCache(0))
                    .drainTo(batch, catalog::clusterVersion);
        } else if (!own.isEmpty()) {
            Optional<KeptState> newest =
                    kept.stream()
                            .filter(each -> each.shard().equals(row.shard()) && each.wasActive())
                            .reduce((_, later) -> later);
            if (isShortened
                    || newest.isPresent()
                    || known.isPresent()
                    || log.mayHaveLostRecords(row.shard(), own.getFirst()))
                shards.put(row.shard(), List.of());
            // The catalog file is a whole copy of the system table.
            if (!row.shard().equals(ShardId.SYSTEM))
                newest.ifPresent(state -> reinstate(state, row, own.getFirst(), batch));
        }
        store.write(batch);
    }

    private void reinstate(KeptState state, ShardDescriptor row, ReplicaId member, KvBatch batch) {
        var salvage = new StateSalvage(store, state, row);
        ReplicaId replica = state.replica().isNone() ? member : state.replica();
        shards.put(row.shard(), salvage.unreliableRows());
        salvage.reinstate(replica, batch);
        salvage.reachedAtLeast()
                .ifPresent(time -> {
                    Optional<ReplicaLog> own = log.replica(row.shard(), replica);
                    long index = own.map(its -> lastEntryUpTo(time, its)).orElse(0L);
                    salvage.advanceTo(
                            index, own.map(its -> its.termAt(index)).orElse(0L), time, batch);
                });
    }

    private long lastEntryUpTo(HybridTime time, ReplicaLog own) {
        long index = own.previousIndex();
        while (log.entries(own.shard(), own.replica(), index + 1, Long.MAX_VALUE, PAGE_BYTES)
                instanceof EntryReadResult.Found page)
            for (Entry entry : page.entries()) {
                if (entry.stamp().isAfter(time)) return index;
                index = entry.index();
            }
        return index;
    }
}
