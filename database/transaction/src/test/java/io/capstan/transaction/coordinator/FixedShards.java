package io.capstan.transaction.coordinator;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A catalog of one table, whose shards a test sets. Nothing in it is dropped.
final class FixedShards implements ShardDirectory {
    private final TreeMap<Bytes, ShardDescriptor> shards = new TreeMap<>();

    void put(ShardDescriptor shard) {
        shards.put(shard.range().from(), shard);
    }

    @Override
    public SortedMap<Bytes, ShardDescriptor> shardsOf(TableId table) {
        return shards;
    }

    @Override
    public Optional<ShardDescriptor> shardAt(TableId table, Bytes routingKey) {
        return Optional.ofNullable(shards.floorEntry(routingKey)).map(Map.Entry::getValue);
    }

    @Override
    public Optional<ShardDescriptor> shard(ShardId shard) {
        return shards.values().stream().filter(each -> each.shard().equals(shard)).findFirst();
    }

    @Override
    public boolean hasCommitWait(TableId table) {
        return false;
    }

    @Override
    public boolean isDropped(ShardId shard) {
        return false;
    }

    @Override
    public void refresh() {}

    @Override
    public boolean hasAllShards(TableId table) {
        return !shardsOf(table).isEmpty();
    }
}
