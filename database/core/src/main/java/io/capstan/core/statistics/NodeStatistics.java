package io.capstan.core.statistics;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import java.util.List;
import java.util.Optional;

/// One node's report about its disk and its replicas, which are ascending by shard.
///
/// `ageMillis`: how long ago the report was asked for. `freeBytes` and `totalBytes` are
/// [Long#MAX_VALUE] if the disk has no known limit.
public record NodeStatistics(
        NodeId node,
        long ageMillis,
        long freeBytes,
        long totalBytes,
        List<ReplicaStatistics> replicas) {

    public NodeStatistics {
        replicas = SortedLists.sorted(replicas, ReplicaStatistics::shard);
    }

    public Optional<ReplicaStatistics> replica(ShardId shard) {
        return SortedLists.find(replicas, ReplicaStatistics::shard, shard);
    }

    public NodeStatistics withAge(long millis) {
        return new NodeStatistics(node, millis, freeBytes, totalBytes, replicas);
    }

    /// The bytes of all its replicas.
    public long bytes() {
        return replicas.stream().mapToLong(ReplicaStatistics::bytes).sum();
    }

    /// The load of all its replicas.
    public Load load() {
        return replicas.stream().map(ReplicaStatistics::load).reduce(Load::plus).orElse(Load.NONE);
    }

    public long leaders() {
        return replicas.stream().filter(ReplicaStatistics::leads).count();
    }
}
