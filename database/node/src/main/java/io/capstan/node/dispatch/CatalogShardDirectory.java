package io.capstan.node.dispatch;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TransactionalTables;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.transaction.coordinator.ShardDirectory;
import java.util.Optional;
import java.util.SortedMap;

/// Shows the node's catalog to its transaction coordinator.
public record CatalogShardDirectory(Catalog catalog, Runnable fetchCatalog)
        implements ShardDirectory {
    @Override
    public SortedMap<Bytes, ShardDescriptor> shardsOf(TableId table) {
        return catalog.shardsOf(table);
    }

    @Override
    public Optional<ShardDescriptor> shardAt(TableId table, Bytes routingKey) {
        return catalog.shardAt(table, routingKey);
    }

    @Override
    public Optional<ShardDescriptor> shard(ShardId shard) {
        return catalog.shard(shard);
    }

    @Override
    public boolean hasCommitWait(TableId table) {
        return catalog.replicaPolicy(table).filter(TablePolicy::commitWait).isPresent();
    }

    @Override
    public boolean isDropped(ShardId shard) {
        return catalog.isDropped(catalog.successor(shard));
    }

    @Override
    public void refresh() {
        fetchCatalog.run();
    }

    @Override
    public Optional<TableId> tableNamed(String name) {
        return catalog.table(name)
                .filter(table -> TransactionalTables.refusal(table).isEmpty())
                .map(TableEntry::id);
    }

    @Override
    public boolean hasFreshSnapshots() {
        return catalog.clusterVersion() >= Feature.FRESH_SNAPSHOTS.since();
    }

    @Override
    public boolean predates(TableId table) {
        return catalog.predates(table);
    }

    @Override
    public boolean hasAllShards(TableId table) {
        return catalog.hasAllShards(table);
    }
}
