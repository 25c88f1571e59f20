package io.capstan.node.control.epoch;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Follows the rows `epoch/` and a shard's id in eight bytes, in a node's catalog.
public final class EpochRows {
    private static final Bytes PREFIX = Bytes.utf8("epoch/");

    private final Catalog catalog;
    private long changesSeen = -1;

    EpochRows(Catalog catalog) {
        this.catalog = catalog;
    }

    public static Bytes key(ShardId shard) {
        return PREFIX.concat(Bytes.ofLong(shard.value()));
    }

    /// Whether the replicas on these nodes can add and remove members of a shard with a log. One
    /// that its epoch row does not allow to lead, because it lacks writes, is no help.
    public static boolean canChangeMembers(
            Catalog catalog, ShardDescriptor shard, Predicate<NodeId> up) {
        Guarantees table = catalog.guarantees(shard.table()).orElse(null);
        if (table == null) return shard.hasMajority(up);
        Optional<Bytes> row = catalog.row(key(shard.shard()));
        List<NodeId> behind =
                shard.members().stream()
                        .filter(member ->
                                row.isPresent()
                                        && !table.rules().mayLead(member.replica(), row.get()))
                        .map(Member::node)
                        .toList();
        return table.rules()
                .canChangeMembers(table.policy(), shard, up.and(node -> !behind.contains(node)));
    }

    static ShardId shardOf(Bytes key) {
        return new ShardId(key.longAt(key.length() - Long.BYTES));
    }

    Optional<Bytes> of(ShardId shard) {
        return catalog.row(key(shard));
    }

    /// Whether the row has outlived its shard.
    boolean isOrphan(ShardId shard) {
        return of(shard).isPresent() && catalog.isDroppedOrMerged(shard);
    }

    /// The shards whose epoch row or own row may have changed since the last call.
    SortedSet<ShardId> takeChanged() {
        SortedSet<ShardId> shards = new TreeSet<>();
        Optional<SortedSet<Bytes>> keys =
                changesSeen < 0 ? Optional.empty() : catalog.keysChangedSince(changesSeen);
        changesSeen = catalog.changes();
        if (keys.isEmpty())
            JobKeys.idsUnder(PREFIX, catalog.rows()).forEach(id -> shards.add(new ShardId(id)));
        else
            for (Bytes key : keys.get())
                if (isEpoch(key) || CatalogKeys.isShard(key)) shards.add(shardOf(key));
        return shards;
    }

    static boolean isEpoch(Bytes key) {
        return key.startsWith(PREFIX) && key.length() == PREFIX.length() + Long.BYTES;
    }
}
