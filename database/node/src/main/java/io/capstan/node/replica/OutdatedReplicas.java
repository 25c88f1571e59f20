package io.capstan.node.replica;

import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.node.catalog.BoundsIntent;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.ShardState;
import io.capstan.node.control.ReplicaReplacer;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.log.ReplicaLog;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The replicas that this node had before its data folder was restored from an old copy. They have
/// forgotten votes and acknowledged writes, so they count as lost and are replaced under new ids.
///
/// The folder does not even know the replicas that the node got after the copy was made. So at
/// first every id counts as outdated, until the node has read the current catalog.
///
/// A replica that its shard could not replace is kept: the only one, or one of a group that needs
/// all its voters, such as two with Raft. Every election then asks the others, which have what it
/// has acknowledged with them.
///
/// A leaderless replica that may have the last copy of some writes runs until the others have
/// copied them, and is replaced then. It has forgotten which numbers it gave to writes, so
/// meanwhile it coordinates no request and closes no time.
public final class OutdatedReplicas {
    private record ShardReplica(ShardId shard, ReplicaId replica) {}

    private final Catalog catalog;
    private boolean keepRaftReplicas;
    private final Set<ShardReplica> listed = new LinkedHashSet<>();
    private boolean all;
    private boolean changed;

    public OutdatedReplicas(Catalog catalog, boolean keepRaftReplicas) {
        this.catalog = catalog;
        this.keepRaftReplicas = keepRaftReplicas;
    }

    /// Why such a replica has stopped, for messages.
    public static String reason(ShardId shard, ReplicaId replica) {
        return shard
                + "/"
                + replica
                + " is outdated, because the data folder was restored from an old copy, or its log has lost its end";
    }

    public boolean contains(ShardId shard, ReplicaId replica) {
        return hasLostRecords(shard, replica) && !isLastWithRows(shard, replica);
    }

    /// Whether the replica is to be replaced, now or once its rows are copied.
    boolean hasLostRecords(ShardId shard, ReplicaId replica) {
        return (all || listed.contains(new ShardReplica(shard, replica))) && isReplaceable(shard);
    }

    /// Whether a running replica must be opened again: to become a mere source of rows, or because
    /// it has been one for long enough.
    boolean needsRestart(ReplicaSlot<?> slot) {
        if (!slot.runs() || !slot.store.mergesConcurrentWrites()) return false;
        return slot.isOutdated != hasLostRecords(slot.shard(), slot.replica())
                || (slot.isOutdated
                        && catalog.shard(slot.shard())
                                .filter(row -> !mayHoldLastCopy(row, slot.replica()))
                                .isPresent());
    }

    /// So many other replicas of a leaderless shard may have been given up already that this one
    /// alone has some acknowledged writes. While a table grows, its new voters only look like
    /// successors.
    boolean isLastWithRows(ShardId shard, ReplicaId replica) {
        ShardDescriptor row = catalog.shard(shard).orElse(null);
        if (row == null || !catalog.lacks(row, Trait.ONE_ORDER)) return false;
        return (catalog.policyChange(row.table()).isEmpty()
                        || MembershipTransition.caughtUpReplicas(row).size() == 1)
                && mayHoldLastCopy(row, replica);
    }

    private boolean mayHoldLastCopy(ShardDescriptor row, ReplicaId replica) {
        return ReplicaReplacer.mayHoldLastCopy(
                row, catalog, member -> member.replica().equals(replica));
    }

    private boolean isReplaceable(ShardId shard) {
        Optional<ShardDescriptor> row =
                catalog.shard(
                        catalog.shardState(shard) instanceof ShardState.Reserved(ShardId parent)
                                ? parent
                                : shard);
        if (row.isEmpty()) return true;
        int voters = row.get().configuration().voters().size();
        if (catalog.lacks(row.get(), Trait.ONE_ORDER)) return voters > 1;
        // A leader that the system group appoints needs no majority of the shard.
        boolean replaceable =
                catalog.has(row.get(), Trait.EPOCHS)
                        ? voters > 1
                        : voters > 2 && !needsAllOfMany(row.get());
        return replaceable && !keepRaftReplicas;
    }

    private boolean needsAllOfMany(ShardDescriptor shard) {
        return catalog.guarantees(shard.table())
                .filter(table -> table.policy().replicas() > 2 && table.writeFaultTolerance() == 0)
                .isPresent();
    }

    /// Every id counts as outdated until [#limitToExisting].
    public void addAll() {
        all = true;
    }

    /// The node's log has lost its end. Returns the shards that cannot refill its replica. If there
    /// are any, the operator's trust is meant for them, and not for those that can.
    public List<ShardId> addAllAfterLoss(NodeId self) {
        addAll();
        boolean wasTrusted = keepRaftReplicas;
        keepRaftReplicas = false;
        List<ShardId> kept =
                catalog.shardsOn(self).keySet().stream()
                        .filter(shard -> !isReplaceable(shard))
                        .toList();
        keepRaftReplicas = wasTrusted && kept.isEmpty();
        return kept;
    }

    public boolean needsCurrentCatalog() {
        return all;
    }

    /// The catalog is current now: only the replicas that it names on this node, and those in the
    /// log, remain outdated.
    public void limitToExisting(NodeId self, NodeLog log) {
        listed.clear();
        for (ReplicaLog each : log.replicas())
            if (!each.isClosed()) listed.add(new ShardReplica(each.shard(), each.replica()));
        for (ShardDescriptor row : catalog.shards())
            for (Member member : row.members())
                if (member.node().equals(self)) list(row.shard(), member.replica());
        // One that is kept takes part from now on, also if its shard gets more replicas.
        listed.removeIf(each -> !isReplaceable(each.shard()));
        all = false;
        changed = true;
    }

    /// The right half of a split may have voted before it is published.
    private void list(ShardId shard, ReplicaId replica) {
        listed.add(new ShardReplica(shard, replica));
        if (catalog.intent(shard).orElse(null) instanceof BoundsIntent.Split split)
            listed.add(new ShardReplica(split.right(), replica));
    }

    /// Whether [#limitToExisting] has run since the last call.
    public boolean takeChangedFlag() {
        boolean was = changed;
        changed = false;
        return was;
    }

    /// Omits the replicas that are kept, so that later starts keep them too.
    public void write(WireWriter out) {
        List<ShardReplica> givenUp =
                listed.stream().filter(each -> isReplaceable(each.shard())).toList();
        out.bool(all).varint(givenUp.size());
        for (ShardReplica each : givenUp) out.i64(each.shard().value()).i64(each.replica().value());
    }

    public void read(WireReader in) {
        all = in.bool();
        for (int left = in.count(); left > 0; left--)
            listed.add(new ShardReplica(new ShardId(in.i64()), new ReplicaId(in.i64())));
    }
}
