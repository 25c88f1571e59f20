package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Derives the [ShardState] of an id from the rows of a [Catalog].
///
/// Invariant: an id whose rows are still arriving is unknown, never dropped. The commits of a
/// dropped shard are given up.
final class ShardIds {
    private final Catalog catalog;

    /// Ids that have lost their row or their reservation while their table exists. The row that
    /// says what became of them may arrive later, so they do not count as dropped.
    private final SortedMap<ShardId, TableId> former = new TreeMap<>();

    ShardIds(Catalog catalog) {
        this.catalog = catalog;
    }

    ShardState state(ShardId shard) {
        Optional<ShardDescriptor> live = catalog.shard(shard);
        if (live.isPresent()) return new ShardState.Live(live.get());
        Optional<Bytes> merged = catalog.row(BoundsKeys.merged(shard));
        if (merged.isPresent()) return new ShardState.Merged(new ShardId(merged.get().longAt(0)));
        for (BoundsIntent intent : catalog.intents())
            if (intent instanceof BoundsIntent.Split && intent.right().equals(shard))
                return new ShardState.Reserved(intent.left());
        return isAssigned(shard)
                        && catalog.row(CatalogKeys.shard(shard)).isEmpty()
                        && !former.containsKey(shard)
                ? new ShardState.Dropped()
                : new ShardState.Unknown();
    }

    /// Ids are assigned together with a row or an intent, which an answer does not show.
    private boolean isAssigned(ShardId shard) {
        return !shard.equals(ShardId.SYSTEM)
                && catalog.rowAtVersion(CatalogKeys.NEXT_SHARD)
                        .filter(next -> next.length() == Long.BYTES)
                        .filter(next -> next.longAt(0) > shard.value())
                        .isPresent();
    }

    /// Whether a shard could seem dropped if this row were newer than the others.
    boolean hidesShard(Bytes key) {
        if (key.equals(CatalogKeys.NEXT_SHARD)) return true;
        if (catalog.row(key).isPresent()) return false;
        return CatalogKeys.isShard(key)
                ? former.containsKey(new ShardId(key.longAt(CatalogKeys.SHARDS.length())))
                : key.startsWith(BoundsKeys.INTENTS);
    }

    /// The shard has lost its row or its reservation.
    void rowRemoved(ShardId shard, TableId table) {
        if (catalog.table(table).isPresent()) former.put(shard, table);
    }

    void tableRemoved(TableId table) {
        former.values().removeIf(table::equals);
    }
}
