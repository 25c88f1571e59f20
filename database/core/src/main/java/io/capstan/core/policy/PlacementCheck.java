package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Tells whether a cluster can meet a [Placement].
///
/// @param takers the nodes that take replicas, alive or not
@Internal
public record PlacementCheck(Localities localities, List<NodeId> takers) {
    /// Why a table with this policy cannot have the placement; empty if it can.
    public Optional<Refusal> refusal(TablePolicy policy, Placement placement) {
        if (placement.isNone()) return Optional.empty();
        if (!policy.has(Trait.LEADER_TRANSFER) && !placement.leaderPreference().isNone())
            return impossible(
                    "a table with replication="
                            + policy.replication()
                            + (policy.has(Trait.LEADER)
                                    ? " cannot choose its leaders"
                                    : " has no leaders")
                            + "; omit leader_preference");
        if (policy.quorum().filter(QuorumPolicy::sloppy).isPresent())
            return impossible(
                    "with sloppy=on any node may store the table's writes; use either that or a placement");
        return nodeRefusal(policy.replicas(), placement);
    }

    private Optional<Refusal> nodeRefusal(int replicas, Placement placement) {
        List<Locality> all = takers.stream().map(localities::of).toList();
        Optional<Locality> empty =
                Stream.concat(placement.places().stream(), Stream.of(placement.leaderPreference()))
                        .filter(place -> all.stream().noneMatch(place::contains))
                        .findFirst();
        if (empty.isPresent())
            return lacksNodes(
                    "no node that takes replicas is in "
                            + empty.get()
                            + "; start one with --locality "
                            + empty.get()
                            + ", or see capstan node list");
        List<Locality> allowed =
                takers.stream()
                        .filter(node -> placement.allows(node, localities))
                        .map(localities::of)
                        .toList();
        if (allowed.size() < replicas)
            return lacksNodes(
                    replicas
                            + " replicas need as many nodes in "
                            + placement.placesText()
                            + ", which has "
                            + allowed.size()
                            + (placement.nodes().isEmpty()
                                    ? "; add nodes there, widen the placement, or use replicas="
                                            + allowed.size()
                                    : "; name more nodes"));
        if (allowed.stream().noneMatch(placement::prefersAsLeader))
            return impossible(
                    "leader_preference "
                            + placement.leaderPreference()
                            + " is outside the placement "
                            + placement.placesText()
                            + "; change one of them");
        return Optional.empty();
    }

    private static Optional<Refusal> impossible(String why) {
        return Optional.of(new Refusal(ErrorCode.IMPOSSIBLE_POLICY, why));
    }

    private static Optional<Refusal> lacksNodes(String why) {
        return Optional.of(new Refusal(ErrorCode.NOT_ENOUGH_NODES, why));
    }
}
