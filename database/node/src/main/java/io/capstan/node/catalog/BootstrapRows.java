package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.identity.InitialCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The first rows of the system table, derived from the initial cluster. Every founder derives the
/// same rows, so that the system group can form before anything is replicated; its first leader
/// then writes them into the table.
public final class BootstrapRows {
    /// The name of the system table; no other table may have it.
    public static final String SYSTEM_NAME = "system";

    /// The format version with which a new cluster begins.
    public static final long FIRST_CLUSTER_VERSION = 1;

    private static final long FIRST_FREE_TABLE = 2;
    private static final long FIRST_FREE_SHARD = 2;

    private BootstrapRows() {}

    public static SortedMap<Bytes, Bytes> of(InitialCluster initialCluster) {
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        for (NodeEntry node : initialCluster.founders())
            rows.put(CatalogKeys.node(node.id()), NodeEntryCodec.INSTANCE.encode(node));
        rows.put(
                CatalogKeys.shard(ShardId.SYSTEM),
                ShardDescriptorCodec.INSTANCE.encode(systemShard(initialCluster)));
        rows.put(
                CatalogKeys.table(SYSTEM_NAME),
                TableEntryCodec.INSTANCE.encode(systemTable(initialCluster.systemNodes().size())));
        rows.put(CatalogKeys.NEXT_TABLE, Bytes.ofLong(FIRST_FREE_TABLE));
        rows.put(CatalogKeys.NEXT_SHARD, Bytes.ofLong(FIRST_FREE_SHARD));
        rows.put(CatalogKeys.CLUSTER_VERSION, Bytes.ofLong(FIRST_CLUSTER_VERSION));
        return rows;
    }

    /// The initial system group: epoch 1, replicas 1 to n.
    public static ShardDescriptor systemShard(InitialCluster initialCluster) {
        List<Member> members = new ArrayList<>();
        for (NodeId node : initialCluster.systemNodes())
            members.add(new Member(new ReplicaId(members.size() + 1), node));
        return new ShardDescriptor(
                ShardId.SYSTEM,
                TableId.SYSTEM,
                Partitioning.RANGE,
                KeyRange.ALL,
                1,
                members,
                Configuration.ofVoters(members.stream().map(Member::replica).toList()));
    }

    public static TableEntry systemTable(int replicas) {
        return new TableEntry(
                TableId.SYSTEM,
                SYSTEM_NAME,
                new TablePolicy(
                        TablePolicy.DEFAULT.replication(),
                        replicas,
                        1,
                        Partitioning.RANGE,
                        Duration.ofMinutes(10),
                        Consistency.LINEARIZABLE,
                        Optional.empty()));
    }
}
