package io.capstan.node.router;

import io.capstan.core.actor.Liveness;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.request.Query;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Selects the member of a shard that is asked next.
final class ReplicaSelector {
    private final RouterContext context;
    private final LeaderCache leaders;
    private final Catalog catalog;
    private Localities localities = Localities.NONE;
    private long catalogChangesSeen = -1;

    ReplicaSelector(RouterContext context, LeaderCache leaders, Catalog catalog) {
        this.catalog = catalog;
        this.context = context;
        this.leaders = leaders;
    }

    /// The presumed leader for requests that only it can answer well; a local replica for a weak
    /// read; else the members in turn, first those considered alive, and of those the nearest. A
    /// digest request names its replica.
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
        sortByDistance(alive);
        alive.addAll(doubted);
        for (NodeId node : alive) if (!each.askedNodes.contains(node)) return node;
        return alive.isEmpty() ? context.self() : alive.get(each.attempts % alive.size());
    }

    /// This node's zone, then its region, then the others.
    private void sortByDistance(List<NodeId> nodes) {
        if (catalogChangesSeen != catalog.changes()) {
            catalogChangesSeen = catalog.changes();
            localities = Localities.in(catalog.rows());
        }
        Locality own = localities.of(context.self());
        if (!own.isNone())
            nodes.sort(Comparator.comparingInt(node -> own.distanceTo(localities.of(node))));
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
