package io.capstan.node.replica;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.port.KvStore;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.shard.StateGenerations;
import java.util.LinkedHashMap;
import java.util.Map;

/// Closed replicas whose state is still in the store. The state is deleted once the closing is
/// durable in the log; after a crash in between, a log without a state would look like a loss.
final class ClosedReplicas {
    private record ClosedReplica(ShardId shard, ReplicaId replica) {}

    private final NodeLog log;
    private final KvStore kv;
    private final StoreWriter storeWriter;
    private final SnapshotTransfers snapshots;

    /// The log ticket that makes each closing durable.
    private final Map<ClosedReplica, Long> tickets = new LinkedHashMap<>();

    ClosedReplicas(NodeLog log, KvStore kv, StoreWriter storeWriter, SnapshotTransfers snapshots) {
        this.snapshots = snapshots;
        this.log = log;
        this.kv = kv;
        this.storeWriter = storeWriter;
    }

    /// The closing of this replica was just written.
    void add(ShardId shard, ReplicaId replica) {
        tickets.put(new ClosedReplica(shard, replica), log.lastTicket());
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
                            StateGenerations.dropShard(
                                    kv.latest(),
                                    ended.shard(),
                                    ended.replica(),
                                    storeWriter.nextBatch());
                            snapshots.scheduleCleanup(ended.shard());
                            return true;
                        });
    }
}
