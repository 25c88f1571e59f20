package io.capstan.kernel.protocol;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.locality.Localities;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.ShardPrograms;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/// Where a replica sits: its shard, its own id and node, its table's policy, its stream of chance
/// and its settings. The descriptor is the one recovered. `version`: asked before a format is
/// written that version 1 did not have. `appliedStamp`: that of the last entry in the recovered
/// state. `localities`: as the node's catalog has them at the moment. `keys`: for protocols whose
/// replicas may lie. `programs`: those that the node knows. `mustHandOver`: whether that node's
/// replica may hold the only copy of a write, given these members of the shard. `isOutdated`: it
/// has lost its latest records, and runs only because it may have the last copy of other writes.
public record ReplicaContext(
        ShardDescriptor descriptor,
        ReplicaId self,
        NodeId node,
        TablePolicy policy,
        Randomness random,
        ReplicationOptions options,
        ClusterVersion version,
        HybridTime appliedStamp,
        Supplier<Localities> localities,
        Keyring keys,
        ShardPrograms programs,
        BiPredicate<ShardDescriptor, NodeId> mustHandOver,
        boolean isOutdated) {
    /// In a cluster that stays at version 1, and so has no localities.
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
                HybridTime.ZERO,
                () -> Localities.NONE,
                Keyring.NONE,
                ShardPrograms.BUILT_IN,
                (_, _) -> false,
                false);
    }
}
