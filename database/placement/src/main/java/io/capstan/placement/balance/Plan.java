package io.capstan.placement.balance;

import java.util.List;

/// The result of one round of the [Planner].
///
/// - `shares`: what each node has once the running jobs have ended, before the steps.
/// - `steps`: what can start now; no two of them concern one shard.
/// - `notes`: what is uneven, too large or too hot and gets no step, and why.
public record Plan(List<NodeShare> shares, List<Step> steps, List<String> notes) {
    /// `load`: the requests per second of the shards that the node holds; `leaderLoad`: of those
    /// that it leads.
    public record NodeShare(
            NodeView node,
            boolean diskNearlyFull,
            Amount replicas,
            Amount bytes,
            Amount load,
            Amount leaders,
            Amount leaderLoad) {}

    /// What a node has, and what it would have if all were even.
    public record Amount(double actual, double share) {}

    /// The most steps of each kind: the throttle, less the jobs that are running.
    public record Limits(int moves, int transfers, int splitsAndMerges) {}
}
