package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.KeyRange;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;

/// The shards into which the store divides its keyspaces. Nothing here is transactional. Ranges are
/// those of keys in an ordered keyspace, and of hashes in any other.
public interface KvShards {
    /// A row with the value that it must have.
    record Guard(String keyspace, Bytes key, Bytes value) {}

    /// Tries to delete the keys that lie in the shard of the first, with one log entry and only
    /// while the guard holds. It may delete fewer or none.
    default void clear(String keyspace, KeyRange keys, Guard guard) {}

    /// One shard, with the names of the nodes that have a replica.
    record Shard(String id, KeyRange range, List<String> nodes) {}

    /// In the order of their ranges.
    List<Shard> list(String keyspace);

    /// The same as any copy of the catalog has them, for a node that is cut off.
    default List<Shard> listAtHand(String keyspace) {
        return list(keyspace);
    }

    /// Returns once a shard of the ordered keyspace begins at this key. The split continues if the
    /// wait ends.
    void split(String keyspace, Bytes key, WaitLimit limit);

    /// [#split] for many keys. It costs one request if shards begin at all of them.
    default void splitAll(String keyspace, SortedSet<Bytes> keys, WaitLimit limit) {
        keys.forEach(key -> split(keyspace, key, limit));
    }

    /// The size of the shards that a load should make beforehand; 0 if shards do not split.
    default long loadedShardBytes() {
        return 0;
    }

    /// Whether [#scatter] is allowed, and there are more nodes than the keyspace has replicas.
    default boolean canScatter(String keyspace) {
        return false;
    }

    /// Makes a shard of what `storage` has from `key` on, and tries to move it to the nodes with
    /// the fewest shards of that range. The balancer may merge it again.
    default void scatter(String keyspace, KeyRange storage, Bytes key, WaitLimit limit) {}

    /// Makes shards of an empty range begin at its ends and at these keys, and gives the balancer a
    /// moment to spread them. It may merge them again.
    default void spread(String keyspace, KeyRange range, SortedSet<Bytes> keys, WaitLimit limit) {}

    /// Lets the balancer merge the shards that begin among these keys, which nothing uses any more.
    default void releaseBounds(String keyspace, KeyRange keys) {}

    /// An estimate of what one replica of these ranges takes on disk; empty if it is unknown.
    OptionalLong bytes(String keyspace, List<KeyRange> ranges);

    /// Gives a table's next keyspace the rate limits of its present one.
    default void copyRateLimits(String from, String to) {}

    /// For a keyspace of cells. It waits only for a moment, and never fails.
    default boolean allReplicasAnswer(String keyspace) {
        return true;
    }

    Placement placement(String keyspace);

    /// Changes options of the keyspace's placement. Its replicas move later.
    void place(String keyspace, SortedMap<String, String> options);

    /// The lines of its short card about regions and zones, each after a newline.
    String placementLines(String keyspace);

    /// Whether the keyspace's directory has an entry.
    boolean hasPlacedPartitions(String keyspace);
}
