package io.capstan.sim.invariant;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tracks which replicas of quorum tables have been removed from their shard, and whether they have
/// learned of that.
///
/// Membership changes use the table's own quorums. So until it learns of its removal, a removed
/// replica may answer alone a read that asks for fewer replicas than the table does. And a write to
/// fewer replicas may have been lost with it.
public final class RemovedReplicas {
    private final SortedMap<ShardId, ShardDescriptor> newest = new TreeMap<>();
    private final SortedMap<ShardId, TreeSet<ReplicaId>> unawareOfRemoval = new TreeMap<>();
    private boolean membersChanged;
    private long allAwareSince;

    /// From now on this replica uses this descriptor.
    public void descriptorApplied(ReplicaId replica, ShardDescriptor row, long nowNanos) {
        if (row.table().equals(TableId.SYSTEM)) return;
        boolean wereAware = areAllAware();
        TreeSet<ReplicaId> away =
                unawareOfRemoval.computeIfAbsent(row.shard(), shard -> new TreeSet<>());
        ShardDescriptor known = newest.getOrDefault(row.shard(), row);
        if (known.epoch() <= row.epoch()) {
            newest.put(row.shard(), row);
            for (Member member : known.members())
                if (!isIn(row, member.replica())) away.add(member.replica());
        } else if (!isIn(known, replica)) {
            away.add(replica);
        }
        if (!isIn(row, replica)) away.remove(replica);
        membersChanged |= known.epoch() < row.epoch();
        if (!wereAware && areAllAware()) allAwareSince = nowNanos;
    }

    private static boolean isIn(ShardDescriptor row, ReplicaId replica) {
        return row.members().stream().anyMatch(member -> member.replica().equals(replica));
    }

    private boolean areAllAware() {
        return unawareOfRemoval.values().stream().allMatch(TreeSet::isEmpty);
    }

    /// Whether a read that began at this time may have been answered by a removed replica that did
    /// not know of its removal.
    boolean mayHaveAnswered(long begunNanos) {
        return !areAllAware() || begunNanos < allAwareSince;
    }

    /// Whether the members of any shard have changed.
    boolean haveMembersChanged() {
        return membersChanged;
    }
}
