package io.capstan.placement.balance;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A way in which one node relieves another of a shard: by taking its replica, or its leadership.
/// [Leveling] chooses among the handovers that these rules allow.
interface Handover {
    /// The tallies that the handover changes.
    List<Tally> tallies(PlannedShard shard);

    /// Offers the handovers that take from `node` if it `gives`, or else that give to it.
    void offer(Tally tally, int node, boolean gives, Candidates candidates);

    /// Handovers that relieve `node` only together, where no single one helps. Empty for none.
    default List<Leg> relay(Tally tally, int node) {
        return List.of();
    }

    /// Empty if the handover is allowed.
    Optional<Obstacle> obstacle(PlannedShard shard, int from, int to);

    /// The handover becomes part of the plan.
    Step take(PlannedShard shard, int from, int to, String reason);

    record Leg(PlannedShard shard, int from, int to) {}

    interface Candidates {
        void consider(PlannedShard shard, int from, int to);

        /// Whether a handover that helps has been considered.
        boolean hasBest();

        /// Passes on the shards that count in the tally, until one of them helps and enough have
        /// been compared.
        void sample(List<PlannedShard> shards, Consumer<PlannedShard> offer);
    }
}
