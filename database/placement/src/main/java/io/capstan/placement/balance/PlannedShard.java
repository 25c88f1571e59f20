package io.capstan.placement.balance;

import io.capstan.core.id.NodeId;
import io.capstan.placement.PlacementRule;
import java.util.Arrays;
import java.util.List;

/// A shard during one round: the numbers of its nodes, and the tallies in which it counts.
final class PlannedShard {
    final ShardView view;
    final PlacementRule rule;

    /// Without nodes that have left the cluster.
    final int[] holders;

    /// Negative for none.
    final int leader;

    final List<Tally> replicaTallies;
    final List<Tally> leaderTallies;

    /// Whether all its replicas are on ready nodes.
    final boolean complete;

    /// Also once this round has a step for it.
    boolean busy;

    /// Only [LeaderGroups] chooses its leader.
    boolean staysWithGroup;

    PlannedShard(
            ShardView view,
            PlacementRule rule,
            Nodes nodes,
            List<Tally> replicaTallies,
            List<Tally> leaderTallies) {
        this.view = view;
        this.rule = rule;
        this.replicaTallies = replicaTallies;
        this.leaderTallies = leaderTallies;
        int[] numbers = new int[view.holders().size()];
        int known = 0;
        for (NodeId holder : view.holders()) {
            numbers[known] = nodes.numberOf(holder);
            if (numbers[known] >= 0) known++;
        }
        holders = Arrays.copyOf(numbers, known);
        leader = nodes.numberOf(view.leader());
        boolean ready = holders.length == view.holders().size();
        for (int holder : holders) ready &= nodes.isReady(holder);
        complete = ready;
        busy = view.busy();
    }

    boolean isOn(int node) {
        for (int holder : holders) if (holder == node) return true;
        return false;
    }
}
