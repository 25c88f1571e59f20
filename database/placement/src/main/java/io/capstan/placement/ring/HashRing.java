package io.capstan.placement.ring;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.KeyHash;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// A consistent-hashing ring of virtual nodes over the 64-bit hash space. An immutable value: the
/// same nodes give the same ring, in whatever order they are given.
///
/// Invariants
/// 1. The owners of a point are the first distinct nodes clockwise from it.
/// 2. Adding or removing a node changes only the owners of the points that it gains or loses: about
///    one in n of them.
///
/// With [#VIRTUAL_NODES] virtual nodes per node, the standard deviation of a node's share is about
/// 9 % of the share.
///
/// Karger et al., "Consistent Hashing and Random Trees" (1997), section 4; DeCandia et al.,
/// "Dynamo" (2007), section 4.2 and 4.3 (virtual nodes, preference lists).
public final class HashRing {
    /// The number of virtual nodes per node. It influences where new shards are placed, not where
    /// existing ones are found: the shard map records that.
    public static final int VIRTUAL_NODES = 128;

    private final SortedSet<NodeId> nodes;
    private final List<VirtualNode> places;

    private record VirtualNode(long token, NodeId node) {}

    private HashRing(SortedSet<NodeId> nodes) {
        this.nodes = nodes;
        List<VirtualNode> all = new ArrayList<>(nodes.size() * VIRTUAL_NODES);
        for (NodeId node : nodes)
            for (int i = 0; i < VIRTUAL_NODES; i++) all.add(new VirtualNode(token(node, i), node));
        all.sort(
                Comparator.comparingLong((VirtualNode place) -> place.token() ^ Long.MIN_VALUE)
                        .thenComparing(VirtualNode::node));
        places = List.copyOf(all);
    }

    public static HashRing of(Collection<NodeId> nodes) {
        return new HashRing(new TreeSet<>(nodes));
    }

    public int size() {
        return nodes.size();
    }

    /// The position of a shard on the ring: the hash of its id. So the shards of different tables
    /// spread over the ring although all tables split the hash space in the same way.
    public static long pointOf(ShardId shard) {
        return KeyHash.of(Bytes.ofLong(shard.value()));
    }

    /// The nodes for `count` copies of the shard, the preferred one first; all nodes if there are
    /// fewer.
    public List<NodeId> owners(ShardId shard, int count) {
        return owners(pointOf(shard), count);
    }

    /// The first `count` nodes clockwise from `point`.
    public List<NodeId> owners(long point, int count) {
        Invariant.check(count > 0, "%s owners of point %s", count, point);
        int wanted = Math.min(count, nodes.size());
        Set<NodeId> chosen = new LinkedHashSet<>();
        int first = firstAtOrAfter(point);
        for (int i = 0; chosen.size() < wanted; i++)
            chosen.add(places.get((first + i) % places.size()).node());
        return List.copyOf(chosen);
    }

    private int firstAtOrAfter(long point) {
        int low = 0;
        int high = places.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Long.compareUnsigned(places.get(middle).token(), point) < 0) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    private static long token(NodeId node, int place) {
        return KeyHash.of(Bytes.ofLong(node.value()).concat(Bytes.ofLong(place)));
    }

    @Override
    public String toString() {
        return "ring of " + nodes;
    }
}
