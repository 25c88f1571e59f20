package io.capstan.core.protocol;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;

/// Where a replica sits: its shard, its own id and node, its table's policy, its stream of chance
/// and its settings. The descriptor is the one recovered. `version`: asked before a format is
/// written that version 1 did not have. `appliedStamp`: that of the last entry in the recovered
/// state.
public record ReplicaContext(
        ShardDescriptor descriptor,
        ReplicaId self,
        NodeId node,
        TablePolicy policy,
        Randomness random,
        ReplicationOptions options,
        ClusterVersion version,
        HybridTime appliedStamp) {
    /// In a cluster that stays at version 1.
    public ReplicaContext(
            ShardDescriptor descriptor,
            ReplicaId self,
            NodeId node,
            TablePolicy policy,
            Randomness random,
            ReplicationOptions options) {
        this(
                descriptor,
                self,
                node,
                policy,
                random,
                options,
                ClusterVersion.NEVER_RAISED,
                HybridTime.ZERO);
    }
}
