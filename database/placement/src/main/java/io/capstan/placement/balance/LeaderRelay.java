package io.capstan.placement.balance;

import io.capstan.placement.balance.Handover.Leg;
import java.util.ArrayList;
import java.util.List;

/// Two transfers that relieve a node which shares no suitable shard with a node below its share.
///
/// For example `n4` leads 8 shards, `n1` 6 and `n3` 4, and `n3` has no replica of what `n4` leads.
/// Neither `n4` to `n1` nor `n1` to `n3` need lower the cost alone, but together they give 7, 6, 5.
record LeaderRelay(Nodes nodes, LeaderHandover rules, Tally cause) {
    /// The most transfers away from one node that are tried.
    private static final int MAX_LEGS = 32;

    /// The pair that lowers the cost most; empty if none does.
    List<Leg> from(int giver) {
        List<Leg> best = List.of();
        double bestGain = Leveling.LEAST_GAIN;
        for (Leg first : legsFrom(giver)) {
            double firstGain = gain(first);
            count(first.shard(), giver, first.to());
            for (Leg second : legsFrom(first.to())) {
                if (second.to() == giver || cause.deviation(second.to()) >= 0) continue;
                double gain = firstGain + gain(second);
                if (gain <= bestGain) continue;
                bestGain = gain;
                best = List.of(first, second);
            }
            count(first.shard(), first.to(), giver);
        }
        return best;
    }

    private List<Leg> legsFrom(int node) {
        List<Leg> legs = new ArrayList<>();
        for (PlannedShard shard : nodes.shardsOn(node)) {
            if (legs.size() >= MAX_LEGS) break;
            if (shard.leader != node || shard.busy || !shard.leaderTallies.contains(cause))
                continue;
            for (int to : shard.holders)
                if (to != node && nodes.isReady(to) && rules.obstacle(shard, node, to).isEmpty())
                    legs.add(new Leg(shard, node, to));
        }
        return legs;
    }

    private static double gain(Leg leg) {
        double gain = 0;
        for (Tally tally : leg.shard().leaderTallies)
            gain += tally.certainGain(leg.from(), leg.to(), leg.shard().view);
        return gain;
    }

    private static void count(PlannedShard shard, int from, int to) {
        for (Tally tally : shard.leaderTallies) tally.transfer(from, to, shard.view);
    }
}
