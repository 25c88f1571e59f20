package io.capstan.serving.cluster;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// What this node knows of the cluster. No call waits, and any answer may be a moment old.
public interface ClusterView {
    ClusterId clusterId();

    NodeId self();

    /// The node's hybrid clock.
    HybridTime time();

    /// All members by id, this one included.
    List<ClusterNode> nodes();

    /// How many of them are neither drained nor being removed.
    int nodesTakingReplicas();

    /// Leaves out a table that only has the name of a gateway's table.
    Optional<TableEntry> table(String name);

    /// The tables whose names begin with this prefix.
    List<TableEntry> tables(String prefix);

    /// Whether the cluster's version has the feature.
    boolean allows(Feature feature);

    Optional<DeclaredReplicas> declaredReplicas(TableId table);

    List<StandingJob> standingJobs();

    /// The lowest rate limit for this user and table, in requests per second; the greatest number
    /// if there is none.
    long rateLimit(String table, String user);

    ClusterSettings settings();

    /// For how many seconds each table that has a grace keeps its deletions.
    SortedMap<String, Long> deletionGraces();

    /// Names the last `capstan recover` of this cluster; empty if there was none.
    Bytes lastRecovery();

    /// In the order of their keys.
    List<ShardDescriptor> shards(TableId table);

    /// Empty if this node does not know the table yet.
    Optional<ShardDescriptor> shardOf(TableId table, Bytes key);

    /// Empty if this node knows of none.
    Optional<NodeId> leader(ShardId shard);

    /// Whether this node reaches neither a majority of the key's shard nor a leader elsewhere.
    default boolean isCutOffFrom(TableId table, Bytes key) {
        List<NodeId> dead = new ArrayList<>();
        for (ClusterNode node : nodes()) if (!node.isAlive()) dead.add(node.id());
        if (dead.isEmpty()) return false;
        for (ShardDescriptor shard : shards(table))
            if (shard.range().contains(key))
                return !shard.hasMajority(node -> !dead.contains(node))
                        && leader(shard.shard())
                                .filter(node -> !node.equals(self()) && !dead.contains(node))
                                .isEmpty();
        return false;
    }

    /// The term of this node's replica of the shard; 0 if it has none.
    long term(ShardId shard);

    /// The listener runs soon after the catalog has changed, or a node has failed or come back.
    void onChange(Runnable listener);

    /// Whether online copies have led from `earlier` to `table`, which so has all its rows.
    boolean isCopyOf(TableId table, TableId earlier);
}
