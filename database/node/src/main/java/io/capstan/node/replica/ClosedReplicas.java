package io.capstan.node.replica;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.port.KvStore;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.shard.KeptState;
import io.capstan.storage.shard.StateGenerations;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Closed replicas whose state is still in the store. The state is deleted once the closing is
/// durable in the log; after a crash in between, a log without a state would look like a loss. The
/// state of a replica that has lost data is [kept][KeptState] until its shard is whole again.
final class ClosedReplicas {
    private record ClosedReplica(ShardId shard, ReplicaId replica, boolean isKept) {}

    private final NodeLog log;
    private final KvStore kv;
    private final StoreWriter storeWriter;
    private final SnapshotTransfers snapshots;
    private final List<KeptState> kept;

    /// The log ticket that makes each closing durable.
    private final Map<ClosedReplica, Long> tickets = new LinkedHashMap<>();

    ClosedReplicas(NodeLog log, KvStore kv, StoreWriter storeWriter, SnapshotTransfers snapshots) {
        this.snapshots = snapshots;
        this.log = log;
        this.kv = kv;
        kept = KeptState.all(kv.latest());
        this.storeWriter = storeWriter;
    }

    /// The closing of this replica was just written.
    void add(ShardId shard, ReplicaId replica, boolean isKept) {
        tickets.put(new ClosedReplica(shard, replica, isKept), log.lastTicket());
    }

    boolean hasClosing(ShardId shard) {
        return tickets.keySet().stream().anyMatch(end -> end.shard().equals(shard));
    }

    /// Deletes the state of those whose closing is durable now; returns whether there was one.
    boolean deleteDurablyClosed() {
        return !tickets.isEmpty()
                && tickets.entrySet()
                        .removeIf(end -> {
                            if (log.durableTicket() < end.getValue()) return false;
                            ClosedReplica ended = end.getKey();
                            if (ended.isKept())
                                KeptState.of(kv.latest(), ended.shard(), ended.replica())
                                        .ifPresent(this::keep);
                            StateGenerations.dropShard(
                                    kv.latest(),
                                    ended.shard(),
                                    ended.replica(),
                                    storeWriter.nextBatch());
                            snapshots.scheduleCleanup(ended.shard());
                            return true;
                        });
    }

    private void keep(KeptState state) {
        state.addTo(storeWriter.nextBatch());
        kept.add(state);
    }

    List<KeptState> kept() {
        return Collections.unmodifiableList(kept);
    }

    /// Returns false if the store is busy, and the call must be repeated.
    boolean deleteKept(Predicate<KeptState> isNeedless) {
        if (storeWriter.isBlocked()) return kept.isEmpty();
        for (KeptState state : kept.stream().filter(isNeedless).toList()) {
            state.delete(kv.latest(), storeWriter.nextBatch());
            kept.remove(state);
        }
        return true;
    }
}
