package io.capstan.node.host;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.LocalMajority;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the requests of a leaderless shard need beyond the numbers of its table's published policy.
///
/// @param replicas while the policy changes, the larger of its old and new quorums; otherwise 0
/// @param regions for `local_majority`, the regions of its replicas by node id. A region of one
///   node is left out: it stops as a whole, and its clients go elsewhere.
public record QuorumNeeds(int replicas, Map<String, String> regions) {
    public static final QuorumNeeds NONE = new QuorumNeeds(0, Collections.emptySortedMap());

    static QuorumNeeds of(Catalog catalog, ShardDescriptor shard) {
        if (!catalog.has(shard, Trait.REQUEST_QUORUMS)) return NONE;
        TablePolicy policy =
                catalog.table(shard.table()).map(TableEntry::policy).orElse(TablePolicy.DEFAULT);

        Optional<PolicyChange> change =
                catalog.policyChange(shard.table()).filter(PolicyChange::isChangingQuorums);
        boolean isLocal =
                new QuorumSizes(policy).hasLocalQuorum()
                        || change.filter(its -> new QuorumSizes(its.to()).hasLocalQuorum())
                                .isPresent();
        return new QuorumNeeds(
                change.map(its -> replicasDuring(its, shard.configuration().voters().size()))
                        .orElse(0),
                isLocal
                        ? regionsOf(shard, Localities.in(catalog.rows()))
                        : Collections.emptySortedMap());
    }

    private static int replicasDuring(PolicyChange change, int voters) {
        if (change.keepsMajorities()) return ReplicaCount.MAJORITY.resolve(voters);
        var sizes = new QuorumSizes(change.replicaPolicy());
        return Math.min(
                voters,
                Math.max(
                        sizes.guaranteedHolders(),
                        sizes.readQuorum(change.from().consistency(), ReplicaCount.AS_TABLE)));
    }

    private static Map<String, String> regionsOf(ShardDescriptor shard, Localities localities) {
        Map<String, String> regions = new TreeMap<>();
        for (LocalMajority local : LocalMajority.ofAllRegions(localities, shard))
            if (localities.byNode().keySet().stream().filter(local::includes).count() > 1)
                local.members()
                        .forEach(member -> regions.put(member.node().toString(), local.region()));
        return regions;
    }

    public List<LocalMajority> localMajorities(ShardDescriptor shard) {
        SortedMap<NodeId, Locality> byNode = new TreeMap<>();
        for (Member member : shard.holders())
            byNode.put(
                    member.node(),
                    new Locality(regions.getOrDefault(member.node().toString(), ""), ""));
        return LocalMajority.ofAllRegions(new Localities(byNode), shard);
    }

    /// Nodes learn of a change at different times.
    public QuorumNeeds and(QuorumNeeds other) {
        Map<String, String> both = new TreeMap<>(regions);
        both.putAll(other.regions);
        return new QuorumNeeds(Math.max(replicas, other.replicas), both);
    }
}
