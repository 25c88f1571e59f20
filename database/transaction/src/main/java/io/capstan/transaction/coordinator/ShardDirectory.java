package io.capstan.transaction.coordinator;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Optional;
import java.util.SortedMap;

/// What a coordinator needs from its node's catalog.
public interface ShardDirectory {
    /// The table's shards by their first routing key; empty if the table is unknown here.
    SortedMap<Bytes, ShardDescriptor> shardsOf(TableId table);

    /// Whether the table is newer than this catalog, and so may exist although it is unknown here.
    default boolean predates(TableId table) {
        return false;
    }

    /// Whether the known shards of the table cover all keys. Every read and commit asks.
    boolean hasAllShards(TableId table);

    Optional<ShardDescriptor> shardAt(TableId table, Bytes routingKey);

    Optional<ShardDescriptor> shard(ShardId shard);

    /// Whether the answers of the table wait until their timestamps have passed.
    boolean hasCommitWait(TableId table);

    /// Whether the shard's table was dropped. A shard that was merged is not: requests for its
    /// outcomes go to the shard that took over.
    boolean isDropped(ShardId shard);

    /// The table with isolation that has this name.
    default Optional<TableId> tableNamed(String name) {
        return Optional.empty();
    }

    /// Whether all nodes understand the requests for fresh snapshots.
    default boolean hasFreshSnapshots() {
        return false;
    }

    /// Asks for a newer catalog.
    void refresh();
}
