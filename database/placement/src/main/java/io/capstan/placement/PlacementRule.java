package io.capstan.placement;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/// Says which nodes are better for the replicas of one of a table's shards. New tables, drains,
/// healing, removals, changes of the number of replicas and the balancer all ask it.
///
/// It ranks sets of nodes by a cost. Each line counts only where those above are equal:
/// 1. replicas outside the placement of the table, or of the shard's entry in a directory
/// 2. replicas beyond the declared count of their region
/// 3. pairs of replicas in one region
/// 4. pairs of replicas in one zone
/// 5. no replica where the table wants its leaders
///
/// Counting pairs makes the most even spread the cheapest: five replicas in three regions have two
/// pairs as 2+2+1, and three as 3+1+1. A node without a locality may be anywhere, so it forms a
/// pair with every other.
///
/// Invariant: among equally good nodes the caller's order decides. So without localities, the rule
/// changes no choice.
public record PlacementRule(Localities localities, Placement placement) {
    public static final PlacementRule NONE = new PlacementRule(Localities.NONE, Placement.NONE);

    /// More than the pairs of any shard, so that one line of the cost outweighs all below it.
    private static final long WEIGHT = 1 << 16;

    /// From the rows of the system table.
    public static PlacementRule in(SortedMap<Bytes, Bytes> rows, TableId table) {
        return new PlacementRule(Localities.in(rows), Placement.in(rows, table));
    }

    /// Whether all nodes are equally good.
    public boolean isIndifferent() {
        return localities.isEmpty() && placement.nodes().isEmpty();
    }

    public boolean allows(NodeId node) {
        return placement.allows(node, localities);
    }

    /// Whether `to` may take over from `from`. A region gets no more than its declared count: the
    /// replica waits for a node in its own region instead.
    public boolean allowsMove(List<NodeId> holders, NodeId from, NodeId to) {
        return allows(to) && surplus(afterMove(holders, from, to)) <= surplus(holders);
    }

    /// Whether the region of `node` has fewer than its declared count among the `others`.
    public boolean needsAlso(List<NodeId> others, NodeId node) {
        return surplus(Stream.concat(others.stream(), Stream.of(node)).toList()) == surplus(others);
    }

    private int surplus(List<NodeId> holders) {
        return placement.surplus(holders.stream().map(localities::of).toList());
    }

    private static List<NodeId> afterMove(List<NodeId> holders, NodeId from, NodeId to) {
        return holders.stream().map(node -> node.equals(from) ? to : node).toList();
    }

    public boolean prefersAsLeader(NodeId node) {
        return placement.prefersAsLeader(localities.of(node));
    }

    public long cost(List<NodeId> holders) {
        List<Locality> all = holders.stream().map(localities::of).toList();
        long outside = 0;
        long inRegion = 0;
        long inZone = 0;
        boolean canLead = false;
        for (int i = 0; i < all.size(); i++) {
            Locality one = all.get(i);
            if (!allows(holders.get(i))) outside++;
            canLead |= placement.prefersAsLeader(one);
            for (Locality other : all.subList(0, i)) {
                if (one.mayShareRegion(other)) inRegion++;
                if (one.mayShareZone(other)) inZone++;
            }
        }
        long misplaced = outside * WEIGHT + placement.surplus(all);
        return ((misplaced * WEIGHT + inRegion) * WEIGHT + inZone) * 2 + (canLead ? 0 : 1);
    }

    /// The cost once the replica on `from` has moved to `to`.
    public long costAfterMove(List<NodeId> holders, NodeId from, NodeId to) {
        return cost(afterMove(holders, from, to));
    }

    /// The best successors of the replica on `from`, in the order of `candidates`; empty if the
    /// placement allows none.
    public List<NodeId> bestSuccessors(List<NodeId> holders, NodeId from, List<NodeId> candidates) {
        List<NodeId> allowed =
                candidates.stream().filter(to -> allowsMove(holders, from, to)).toList();
        if (isIndifferent()) return allowed;
        long lowest =
                allowed.stream().mapToLong(to -> costAfterMove(holders, from, to)).min().orElse(0);
        return allowed.stream().filter(to -> costAfterMove(holders, from, to) == lowest).toList();
    }

    /// `kept`, and as many of the `candidates` as make `count` nodes; fewer if they run out. It
    /// takes the first ones, and exchanges one for a later one as long as that lowers the cost.
    public List<NodeId> choose(List<NodeId> kept, List<NodeId> candidates, int count) {
        List<NodeId> chosen = new ArrayList<>(kept);
        for (NodeId node : candidates) if (chosen.size() < count) chosen.add(node);
        boolean improved = !isIndifferent();
        while (improved) improved = exchangeOne(chosen, kept.size(), candidates);
        return chosen;
    }

    private boolean exchangeOne(List<NodeId> chosen, int kept, List<NodeId> candidates) {
        long cost = cost(chosen);
        List<Locality> tried = new ArrayList<>();
        for (NodeId node : candidates) {
            if (chosen.contains(node) || !allows(node) || tried.contains(localities.of(node)))
                continue;
            tried.add(localities.of(node));
            for (int i = chosen.size() - 1; i >= kept; i--) {
                if (costAfterMove(chosen, chosen.get(i), node) >= cost) continue;
                chosen.set(i, node);
                return true;
            }
        }
        return false;
    }
}
