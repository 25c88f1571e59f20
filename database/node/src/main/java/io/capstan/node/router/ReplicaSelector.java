package io.capstan.node.router;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.LocalMajority;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.cell.Debit;
import io.capstan.node.catalog.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Selects the member of a shard that is asked next. A request at `local_majority` goes only to
/// members in this node's region, because the member that gets it counts its own region.
final class ReplicaSelector {
    private final RouterContext context;
    private final LeaderCache leaders;
    private final RetryLimits limits;
    private final Catalog catalog;
    private final CachedLocalities localities;

    ReplicaSelector(
            RouterContext context, LeaderCache leaders, RetryLimits limits, Catalog catalog) {
        this.catalog = catalog;
        this.context = context;
        this.leaders = leaders;
        this.limits = limits;
        localities = new CachedLocalities(catalog);
    }

    /// Why no member may be asked; empty if one may.
    Optional<Refusal> refusal(Request request, ShardDescriptor shard) {
        Debit debit = Debit.in(request.operation());
        if (debit != null
                && shard.nodeOf(debit.replica())
                        .filter(node -> context.liveness(node) != Liveness.DEAD)
                        .isEmpty())
            return Refusal.refused(
                    ErrorCode.CONTEXT_AHEAD, "the debit names a replica that is out of reach");
        if (!isLocal(request, shard)) return Optional.empty();
        LocalMajority local = localMajority(shard);
        if (!local.members().isEmpty()) return Optional.empty();
        String node = catalog.nameOf(context.self());
        String why =
                local.region().isEmpty()
                        ? node + " names no region; start it with --locality region=NAME"
                        : "shard "
                                + shard.shard()
                                + " has no replica in region="
                                + local.region()
                                + ", where "
                                + node
                                + " is; use a node in another region";
        return Refusal.refused(
                ErrorCode.LEVEL_UNAVAILABLE,
                "local_majority counts the replicas in the region of the client's node, but "
                        + why
                        + ", or ask for majority");
    }

    private boolean isLocal(Request request, ShardDescriptor shard) {
        if (!catalog.has(shard, Trait.REQUEST_QUORUMS)) return false;
        QuorumSizes sizes = new QuorumSizes(catalog.table(shard.table()).orElseThrow().policy());
        return switch (request.operation()) {
            case Query.Get _, Query.Scan _, Query.Slice _ ->
                    sizes.readsLocally(request.replicaCount());
            case Command.ConditionalWrite _ -> sizes.writesLocally(request.replicaCount());
            default -> false;
        };
    }

    private LocalMajority localMajority(ShardDescriptor shard) {
        return LocalMajority.at(context.self(), localities.get(), shard);
    }

    private List<Member> candidates(Request request, ShardDescriptor shard) {
        return isLocal(request, shard) ? localMajority(shard).members() : shard.holders();
    }

    /// The presumed leader for requests that only it can answer well; a local replica for a weak
    /// read, and if the shard needs no leader; else the members in turn, first those considered
    /// alive whose breaker is closed, and of those the nearest. A digest request or a debit names
    /// its replica.
    NodeId select(RoutedRequest each, ShardDescriptor shard, long nowNanos) {
        if (each.request.operation() instanceof Query.Digest digest)
            return shard.nodeOf(digest.replica()).orElseThrow();
        Debit debit = Debit.in(each.request.operation());
        if (debit != null) return shard.nodeOf(debit.replica()).orElseThrow();
        NodeId leader = presumedLeader(shard);
        // The others know its successor. If they name it again, it is asked after all.
        if (each.askedNodes.isEmpty()
                && !leader.isNone()
                && context.liveness(leader) == Liveness.DEAD) leader = NodeId.NONE;
        boolean weak =
                each.request.operation() instanceof Query
                        && !(each.request.level() instanceof Consistency.Linearizable);
        boolean here =
                context.hasReplica(shard.shard()) && !each.askedNodes.contains(context.self());
        boolean widened = each.askedNodes.size() > shard.holders().size();
        if (here && (weak || leader.isNone() || catalog.lacks(shard, Trait.LEADER)))
            return context.self();
        if (!leader.isNone() && (!weak || widened)) return leader;
        return nextUnasked(each, shard, nowNanos);
    }

    /// Without a leader, that is the member which took the last write. One in another region would
    /// keep all writes after a single failure here.
    private NodeId presumedLeader(ShardDescriptor shard) {
        NodeId leader = leaders.of(shard.shard());
        if (leader.isNone() || localities.get().isEmpty() || !catalog.lacks(shard, Trait.LEADER))
            return leader;
        LocalMajority local = localMajority(shard);
        return local.region().isEmpty() || local.includes(leader) ? leader : NodeId.NONE;
    }

    private NodeId nextUnasked(RoutedRequest each, ShardDescriptor shard, long nowNanos) {
        List<NodeId> alive = new ArrayList<>();
        List<NodeId> doubted = new ArrayList<>();
        for (Member member : candidates(each.request, shard)) {
            boolean answers =
                    context.liveness(member.node()) == Liveness.ALIVE
                            && !limits.holdsBack(each, member.node(), nowNanos);
            (answers ? alive : doubted).add(member.node());
        }
        alive.sort(localities.get().nearestTo(context.self()));
        alive.addAll(doubted);
        for (NodeId node : alive) if (!each.askedNodes.contains(node)) return node;
        return alive.isEmpty() ? context.self() : alive.get(each.attempts % alive.size());
    }

    /// Whether a member considered alive has not been asked yet.
    boolean hasUnaskedAlive(RoutedRequest asked) {
        return asked.shard != null
                && candidates(asked.request, asked.shard).stream()
                        .map(Member::node)
                        .anyMatch(node ->
                                !asked.askedNodes.contains(node)
                                        && context.liveness(node) == Liveness.ALIVE);
    }

    /// Whether enough members are alive to elect a leader, as far as this node knows.
    boolean canElectLeader(ShardDescriptor shard) {
        return catalog.serves(shard, node -> context.liveness(node) != Liveness.DEAD);
    }

    /// Whether a member that could answer has not been asked yet.
    boolean hasUnasked(RoutedRequest asked) {
        return asked.shard != null
                && !(asked.request.operation() instanceof Query.Digest)
                && candidates(asked.request, asked.shard).stream()
                        .anyMatch(m -> !asked.askedNodes.contains(m.node()));
    }
}
