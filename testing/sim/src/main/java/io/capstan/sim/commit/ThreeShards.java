package io.capstan.sim.commit;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.transaction.coordinator.ShardDirectory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A catalog of one table with the shards 1, 2 and 3, which hold the keys `A`, `B` and `C`.
final class ThreeShards implements ShardDirectory {
    static final TableId TABLE = new TableId(2);

    private final TreeMap<Bytes, ShardDescriptor> shards = new TreeMap<>();

    ThreeShards() {
        for (int site : Sites.SHARDS) {
            Bytes from = site == Sites.SHARDS.getFirst() ? Bytes.EMPTY : keyOf(site);
            Bytes until = site == Sites.SHARDS.getLast() ? Bytes.EMPTY : keyOf(site + 1);
            shards.put(
                    from,
                    new ShardDescriptor(
                            new ShardId(site),
                            TABLE,
                            Partitioning.RANGE,
                            new KeyRange(from, until),
                            1,
                            List.of(),
                            Configuration.ofVoters(List.<ReplicaId>of())));
        }
    }

    /// The one key that the commit writes in this shard.
    static Bytes keyOf(int site) {
        return Bytes.utf8(Sites.name(site));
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
