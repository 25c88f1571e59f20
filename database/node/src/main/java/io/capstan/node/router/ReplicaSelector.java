package io.capstan.node.router;

import io.capstan.core.actor.Liveness;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Query;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.util.ArrayList;
import java.util.List;

/// Selects the member of a shard that is asked next.
final class ReplicaSelector {
    private final RouterContext context;
    private final LeaderCache leaders;

    ReplicaSelector(RouterContext context, LeaderCache leaders) {
        this.context = context;
        this.leaders = leaders;
    }

    /// The presumed leader for requests that only it can answer well; a local replica for a weak
    /// read; else the members in turn, first those considered alive. A digest request names its
    /// replica.
    NodeId select(RoutedRequest each, ShardDescriptor shard) {
        if (each.request.operation() instanceof Query.Digest digest)
            return shard.nodeOf(digest.replica()).orElseThrow();
        NodeId leader = leaders.of(shard.shard());
        boolean weak =
                each.request.operation() instanceof Query
                        && !(each.request.level() instanceof Consistency.Linearizable);
        boolean here =
                context.hasReplica(shard.shard()) && !each.askedNodes.contains(context.self());
        boolean widened = each.askedNodes.size() > shard.holders().size();
        if (here && (weak || leader.isNone())) return context.self();
        if (!leader.isNone() && (!weak || widened)) return leader;
        return nextUnasked(each, shard);
    }

    private NodeId nextUnasked(RoutedRequest each, ShardDescriptor shard) {
        List<NodeId> alive = new ArrayList<>();
        List<NodeId> doubted = new ArrayList<>();
        for (Member member : shard.holders())
            (context.liveness(member.node()) == Liveness.ALIVE ? alive : doubted)
                    .add(member.node());
        alive.addAll(doubted);
        for (NodeId node : alive) if (!each.askedNodes.contains(node)) return node;
        return alive.isEmpty() ? context.self() : alive.get(each.attempts % alive.size());
    }

    /// Whether a member considered alive has not been asked yet.
    boolean hasUnaskedAlive(RoutedRequest asked) {
        return asked.shard != null
                && asked.shard.holders().stream()
                        .map(Member::node)
                        .anyMatch(node ->
                                !asked.askedNodes.contains(node)
                                        && context.liveness(node) == Liveness.ALIVE);
    }

    /// Whether enough members are alive to elect a leader, as far as this node knows.
    boolean canElectLeader(ShardDescriptor shard) {
        return shard.hasMajority(node -> context.liveness(node) != Liveness.DEAD);
    }

    /// Whether a member that could answer has not been asked yet.
    static boolean hasUnasked(RoutedRequest asked) {
        return asked.shard != null
                && !(asked.request.operation() instanceof Query.Digest)
                && asked.shard.holders().stream()
                        .anyMatch(m -> !asked.askedNodes.contains(m.node()));
    }
}
