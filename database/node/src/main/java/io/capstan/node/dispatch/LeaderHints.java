package io.capstan.node.dispatch;

import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Localities;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.LeaderHint;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.router.CachedLocalities;
import java.util.Optional;

/// Decides whether a client gets a [LeaderHint] with its answer. It gets one only if it has asked,
/// and if what it knows differs from what has just happened. So a client that cannot reach the
/// leader is not told again with every answer.
///
/// A leader in another region is not named: beside the way there, a hop within the client's region
/// costs next to nothing, and the client's connections stay where its user has pointed them.
final class LeaderHints {
    private static final long MIXER = 0x9e3779b97f4a7c15L;

    /// A tag takes at most four bytes of a request. If two are equal by chance, a hint is missed.
    private static final int TAG_BITS = 27;

    private final NodeId self;
    private final Catalog catalog;
    private final CachedLocalities localities;

    LeaderHints(NodeId self, Catalog catalog) {
        this.self = self;
        this.catalog = catalog;
        localities = new CachedLocalities(catalog);
    }

    /// The replica on `leader` has carried out a request that came with `knownTag`.
    Optional<LeaderHint> after(long knownTag, ShardDescriptor shard, NodeId leader) {
        if (knownTag == LeaderHint.NOT_WANTED) return Optional.empty();
        if (knownTag == LeaderHint.NONE_KNOWN && leader.equals(self)) return Optional.empty();
        long tag = tag(shard, leader);
        if (tag == knownTag || !mayName(shard, leader)) return Optional.empty();
        return catalog.node(leader)
                .map(node ->
                        new LeaderHint(
                                shard.table(),
                                shard.partitioning(),
                                shard.range(),
                                leader,
                                node.address(),
                                tag));
    }

    /// Changes with the shard's bounds and its leader, but not with its other members.
    private static long tag(ShardDescriptor shard, NodeId leader) {
        long mixed = (shard.shard().value() * MIXER + BoundsVersion.of(shard)) * MIXER;
        long hash = (mixed + leader.value()) * MIXER;
        return LeaderHint.MIN_TAG + (hash >>> (Long.SIZE - TAG_BITS));
    }

    private boolean mayName(ShardDescriptor shard, NodeId leader) {
        return !catalog.lacks(shard, Trait.LEADER)
                && !catalog.has(shard, Trait.BYZANTINE)
                && catalog.clusterVersion() >= Feature.LEADER_HINTS.since()
                && mayShareRegion(leader);
    }

    private boolean mayShareRegion(NodeId leader) {
        Localities known = localities.get();
        return known.of(self).mayShareRegion(known.of(leader));
    }
}
