package io.capstan.replication.primarybackup;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.replication.log.LogState;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/// What the parts of a primary-backup replica share beside the log.
final class PrimaryBackupState extends LogState {
    PrimaryBackupOptions table;

    /// The newest row that the replica has seen. The system group may have a newer one.
    EpochRow row = EpochRow.NONE;

    private final SortedMap<NodeId, Liveness> silentNodes = new TreeMap<>();

    /// When members last said that writes should not wait for them.
    private final SortedMap<ReplicaId, Long> leavingNanos = new TreeMap<>();

    PrimaryBackupState(ReplicaContext context, RecoveredState recovered) {
        super(context, recovered);
        table = PrimaryBackupOptions.of(context.policy());
    }

    /// Before its first primary a shard has acknowledged nothing, so every voter is in sync.
    SortedSet<ReplicaId> inSync() {
        return row.exists() ? row.inSync() : configurations.configuration().voters();
    }

    boolean isInSync() {
        return !uninitialized && inSync().contains(self);
    }

    boolean isVoter(ReplicaId replica) {
        return configurations.configuration().isVoter(replica);
    }

    /// While the number of replicas is altered, the shard may have fewer than its table asks for.
    int minInSync() {
        return Math.min(table.minInSync(), configurations.configuration().voters().size());
    }

    void propose(EpochRow next) {
        out.publish(new ActorEvent.EpochProposed(row.encode(), next.encode()));
    }

    /// Does nothing if the replica is no member.
    void tell(ReplicaId replica, PrimaryBackupMessage message) {
        if (!nodeOf(replica).isNone()) respond(0, addressOf(replica), message);
    }

    /// It counts as leaving for one election timeout.
    void leaving(ReplicaId member) {
        leavingNanos.put(member, nanos());
        leavingNanos.keySet().removeIf(replica -> nodeOf(replica).isNone());
    }

    boolean isLeaving(ReplicaId member) {
        Long since = leavingNanos.get(member);
        return since != null && nanos() - since <= electionTimeoutNanos;
    }

    void livenessChanged(NodeId peer, Liveness liveness) {
        if (liveness == Liveness.ALIVE) silentNodes.remove(peer);
        else silentNodes.put(peer, liveness);
    }

    Liveness livenessOf(ReplicaId replica) {
        NodeId its = nodeOf(replica);
        return its.isNone() ? Liveness.DEAD : silentNodes.getOrDefault(its, Liveness.ALIVE);
    }

    long heartbeatNanos() {
        return options.heartbeatInterval().toNanos();
    }

    ShardId shard() {
        return configurations.descriptor().shard();
    }
}
