package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.LocalMajority;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Says whether a table survives the loss of a zone or a region, from where its replicas are now.
/// It survives if every shard goes on reading and writing, and keeps every acknowledged write. A
/// node without a locality counts as lost with every zone and region. A table whose leaders the
/// system group appoints survives the loss of a replica only together with that group.
@Internal
public record Survival(
        ProtocolRegistry protocols,
        Localities localities,
        TablePolicy policy,
        List<ShardDescriptor> shards,
        List<ShardDescriptor> systemShards) {
    /// The regions whose loss the table does not survive; empty if it survives that of any one.
    /// Without known regions, that is [Locality#NONE]: all nodes may be in one.
    public List<Locality> fatalRegions() {
        return fatal(node -> new Locality(node.region(), ""), Locality::mayShareRegion);
    }

    /// The same for zones. A region whose nodes name no zone counts as one.
    public List<Locality> fatalZones() {
        return fatal(node -> node, Locality::mayShareZone);
    }

    private List<Locality> fatal(
            UnaryOperator<Locality> areaOf, BiPredicate<Locality, Locality> mayShare) {
        List<Locality> areas =
                shards.stream()
                        .flatMap(shard -> shard.holders().stream())
                        .map(member -> areaOf.apply(localities.of(member.node())))
                        .filter(area -> !area.isNone())
                        .distinct()
                        .sorted(Comparator.comparing(Locality::toString))
                        .toList();
        if (areas.isEmpty()) return List.of(Locality.NONE);
        return areas.stream()
                .filter(area ->
                        !shards.stream()
                                .allMatch(shard ->
                                        survives(
                                                shard,
                                                node -> !mayShare.test(area, localities.of(node)))))
                .toList();
    }

    private boolean survives(ShardDescriptor shard, Predicate<NodeId> remains) {
        if (mayFailAtFailover(remains))
            return shard.holders().stream().allMatch(member -> remains.test(member.node()));
        if (policy.has(Trait.ONE_ORDER)) return protocols.serves(policy, shard, remains);
        QuorumSizes sizes = new QuorumSizes(policy);
        long lost = shard.holders().stream().filter(member -> !remains.test(member.node())).count();
        int needed =
                Math.max(
                        sizes.writeQuorum(ReplicaCount.AS_TABLE),
                        sizes.readQuorum(policy.consistency(), ReplicaCount.AS_TABLE));
        boolean losesWrites =
                sizes.writesLocally(ReplicaCount.AS_TABLE)
                        ? LocalMajority.existsAmong(remains.negate(), localities, shard)
                        : lost >= sizes.guaranteedHolders();
        return !losesWrites
                && policy.replicas() - lost >= needed
                && (!sizes.hasLocalQuorum() || keepsLocalMajorities(shard, remains))
                && (!sizes.isConditional() || shard.hasMajority(remains));
    }

    private boolean mayFailAtFailover(Predicate<NodeId> remains) {
        return policy.has(Trait.LOSSY_FAILOVER)
                || (policy.has(Trait.EPOCHS)
                        && !systemShards.stream().allMatch(system -> system.hasMajority(remains)));
    }

    /// The clients of a region that is lost as a whole go to another one.
    private boolean keepsLocalMajorities(ShardDescriptor shard, Predicate<NodeId> remains) {
        return LocalMajority.ofAllRegions(localities, shard).stream()
                .allMatch(local ->
                        local.isMetByNodes(remains)
                                || localities.byNode().keySet().stream()
                                        .filter(local::includes)
                                        .noneMatch(remains));
    }
}
