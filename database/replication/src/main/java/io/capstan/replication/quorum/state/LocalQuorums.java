package io.capstan.replication.quorum.state;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.locality.LocalMajority;
import io.capstan.core.locality.Localities;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Decides which requests need a [LocalMajority] of this replica's region, and refuses those that
/// cannot get one. Such a request also needs its number of replicas, which is 1 unless the table's
/// policy is changing.
public final class LocalQuorums {
    private final QuorumState state;
    private final Supplier<Localities> localities;

    /// While the table's quorums change, requests satisfy both policies.
    private List<TablePolicy> changing = List.of();

    LocalQuorums(QuorumState state, Supplier<Localities> localities) {
        this.state = state;
        this.localities = localities;
    }

    void policyChanged(PolicyChange change) {
        changing = change.isChangingQuorums() ? List.of(change.from(), change.to()) : List.of();
    }

    public Localities localities() {
        return localities.get();
    }

    /// For the current members and localities.
    public LocalMajority majority() {
        return LocalMajority.at(state.node, localities(), state.descriptor);
    }

    /// Whether a policy in force names `local_majority`.
    public boolean areInPolicy() {
        return holdsForAPolicy(QuorumSizes::hasLocalQuorum);
    }

    public boolean applyTo(Request request) {
        return holdsForAPolicy(sizes -> isLocal(sizes, request));
    }

    private boolean holdsForAPolicy(Predicate<QuorumSizes> condition) {
        for (TablePolicy policy : changing)
            if (condition.test(new QuorumSizes(policy))) return true;
        return condition.test(state.sizes);
    }

    private static boolean isLocal(QuorumSizes sizes, Request request) {
        return request.operation() instanceof Query
                ? sizes.readsLocally(request.replicaCount())
                : sizes.writesLocally(request.replicaCount());
    }

    /// Why the request cannot get the local majority that it needs; empty if it can, or needs none.
    public Optional<Refusal> refusal(Request request) {
        if (!applyTo(request)) return Optional.empty();
        if (needsOverlap(request))
            return refused(
                    ErrorCode.LEVEL_UNAVAILABLE,
                    "writes and linearizable reads of this table need quorums that overlap, and"
                            + " those of local_majority do not; ask for majority");
        LocalMajority local = majority();
        if (local.region().isEmpty() || isFromElsewhere(request, local))
            // The router has a different catalog, or it would have refused the request itself.
            return refused(
                    ErrorCode.SHARD_MOVED,
                    "local_majority needs a replica in the region of the client's node, and "
                            + state.node
                            + " is not known to be there; retry");
        if (local.isMetByNodes(node -> !isDead(node))) return Optional.empty();
        state.mark(QuorumMark.REFUSED_TOO_FEW_ALIVE);
        return refused(
                ErrorCode.NO_QUORUM,
                local.isMetByNodes(_ -> true)
                        ? "shard "
                                + state.shard()
                                + " needs "
                                + describe()
                                + ": "
                                + state.describeLiveness()
                                + ". Retry, or use a node in another region"
                        : "shard "
                                + state.shard()
                                + " is moving its only replica into or out of region="
                                + local.region()
                                + ", and has no local_majority there; retry, or ask for majority");
    }

    private boolean needsOverlap(Request request) {
        return state.sizes.supportsLinearizable()
                && (!(request.operation() instanceof Query)
                        || request.level() instanceof Consistency.Linearizable);
    }

    private boolean isFromElsewhere(Request request, LocalMajority local) {
        return isLocal(state.sizes, request)
                && !request.origin().isClient()
                && !local.includes(request.origin());
    }

    private boolean isDead(NodeId node) {
        return state.otherMembers.stream()
                .anyMatch(member -> member.node().equals(node) && state.isDead(member));
    }

    /// For messages: `a majority of its replicas in region=eu (n1, n2, n3)`.
    public String describe() {
        LocalMajority local = majority();
        List<String> nodes = local.members().stream().map(each -> each.node().toString()).toList();
        return "a majority of its replicas in region="
                + local.region()
                + " ("
                + String.join(", ", nodes)
                + ")";
    }

    /// The replicas that stay in a region from which the running change takes one away.
    public List<ReplicaId> remainingInShrinkingRegions() {
        return LocalMajority.ofAllRegions(localities(), state.descriptor).stream()
                .filter(LocalMajority::isShrinking)
                .flatMap(local -> local.members().stream())
                .map(Member::replica)
                .filter(state.descriptor.configuration().voters()::contains)
                .toList();
    }
}
