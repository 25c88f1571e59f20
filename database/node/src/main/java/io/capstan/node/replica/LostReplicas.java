package io.capstan.node.replica;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The replicas of this node that have lost persisted data, at most one per shard. Unless
/// [StateFetches] gets them a state, they never run again under their ids. Each is listed until the
/// catalog shows that its group continues without it.
public final class LostReplicas {
    /// Follows the reason if the shard has no other replica.
    public static final String ONLY_COPY_ADVICE =
            ". It is the only copy: stop all nodes, and run capstan recover with the folders of all to save what is left. If store/ is only missing, stop the node and put it back instead";

    /// `reason`: the reason, for messages.
    public record LostReplica(ReplicaId replica, String reason) {}

    private final SortedMap<ShardId, LostReplica> lost = new TreeMap<>();
    private final SortedSet<ShardId> delayed = new TreeSet<>();
    private boolean changed;

    void add(ShardId shard, ReplicaId replica, String why) {
        LostReplica before = lost.put(shard, new LostReplica(replica, why));
        if (before == null || !before.replica().equals(replica)) changed = true;
    }

    void delayReplacement(ShardId shard) {
        delayed.add(shard);
    }

    void allowReplacement(ShardId shard) {
        changed |= delayed.remove(shard);
    }

    SortedSet<ShardId> toReplace() {
        SortedSet<ShardId> shards = shards();
        shards.removeAll(delayed);
        return shards;
    }

    void remove(ShardId shard) {
        lost.remove(shard);
        delayed.remove(shard);
    }

    boolean has(ShardId shard, ReplicaId replica) {
        LostReplica known = lost.get(shard);
        return known != null && known.replica().equals(replica);
    }

    /// The lost replica of this shard; null if there is none.
    @Nullable ReplicaId of(ShardId shard) {
        LostReplica known = lost.get(shard);
        return known == null ? null : known.replica();
    }

    /// Removes and returns those whose groups continue without them.
    Map<ShardId, ReplicaId> takeReplaced(Catalog catalog) {
        Map<ShardId, ReplicaId> gone = new TreeMap<>();
        lost.forEach((shard, each) -> {
            boolean without =
                    catalog.isDroppedOrMerged(shard)
                            || catalog.shard(shard)
                                    .filter(row -> isWithout(row, each.replica()))
                                    .isPresent();
            if (without) gone.put(shard, each.replica());
        });
        lost.keySet().removeAll(gone.keySet());
        return gone;
    }

    private static boolean isWithout(ShardDescriptor row, ReplicaId replica) {
        return !row.configuration().contains(replica);
    }

    SortedSet<ShardId> shards() {
        return new TreeSet<>(lost.keySet());
    }

    public SortedMap<ShardId, LostReplica> all() {
        return Collections.unmodifiableSortedMap(lost);
    }

    /// Whether one was added since the last call.
    public boolean takeChangedFlag() {
        boolean was = changed;
        changed = false;
        return was;
    }
}
