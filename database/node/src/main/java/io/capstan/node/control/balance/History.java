package io.capstan.node.control.balance;

import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// What the balancer remembers between its rounds.
final class History {
    /// The rounds of the largest cluster are closer together than this.
    private static final Duration LONGEST_ROUND = Duration.ofSeconds(30);

    /// Nodes that get no replicas for now, and no leaderships.
    final Holds withoutNewReplicas = new Holds();

    final Holds withoutNewLeaders = new Holds();

    private final Map<ShardId, ShardHistory> shards = new LinkedHashMap<>();

    /// The shard's history begins anew if its range has changed, or if nobody here has looked at it
    /// for long, as while another node led the system group.
    ShardHistory of(ShardDescriptor shard, long nowNanos, Duration delay) {
        ShardHistory known = shards.get(shard.shard());
        if (known == null
                || !known.range.equals(shard.range())
                || nowNanos - known.seenNanos > delay.plus(LONGEST_ROUND).toNanos()) {
            known = new ShardHistory(shard.range());
            shards.put(shard.shard(), known);
        }
        known.seenNanos = nowNanos;
        return known;
    }

    /// Forgets the shards that a round has not found any more.
    void forgetUnseenSince(long roundNanos) {
        shards.values().removeIf(shard -> shard.seenNanos < roundNanos);
    }
}
