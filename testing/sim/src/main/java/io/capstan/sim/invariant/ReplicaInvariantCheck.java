package io.capstan.sim.invariant;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.actor.Actor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.protocol.GroupInvariants;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.node.Protocols;
import io.capstan.sim.swarm.SimulatedProtocol;
import java.util.Map;
import java.util.TreeMap;

/// Checks after every step the invariants of the actor that made it, and those across all replicas
/// of its shard.
public final class ReplicaInvariantCheck {
    private final ViolationCollector violations;
    private final Map<ShardId, ShardInvariants<?>> shards = new TreeMap<>();

    public ReplicaInvariantCheck(ViolationCollector violations) {
        this.violations = violations;
    }

    /// The invariants of one shard, with the message type of its replicas.
    private record ShardInvariants<M extends Message>(
            GroupInvariants<M> invariants, boolean hasLog) {
        static <M extends Message> ShardInvariants<M> of(ReplicationProtocol<M> protocol) {
            return new ShardInvariants<>(
                    protocol.groupInvariants(),
                    new SimulatedProtocol(protocol).has(Trait.ONE_ORDER));
        }

        /// All replicas of a shard use the same protocol.
        @SuppressWarnings("unchecked")
        void stepped(ReplicaId id, Replica<?> replica) {
            invariants.checkAfterStep(id, (Replica<M>) replica);
        }
    }

    /// A recovery begins the logs anew; replicas without one go on, unless the cluster is a new
    /// one.
    public void forget(boolean isNewCluster) {
        shards.values().removeIf(shard -> isNewCluster || shard.hasLog());
    }

    public void stepped(ActorAddress address, Actor<?> actor) {
        try {
            actor.checkInvariants();
            if (actor instanceof Replica<?> replica)
                group(address.shard(), replica).stepped(address.replica(), replica);
        } catch (Invariant.Violation broken) {
            violations.report(
                    ViolationCollector.REPLICA_INVARIANT, address + ": " + broken.getMessage());
        }
    }

    private ShardInvariants<?> group(ShardId shard, Replica<?> replica) {
        return shards.computeIfAbsent(shard, s -> ShardInvariants.of(protocolOf(replica)));
    }

    /// A protocol's replicas are in its package or below it.
    private static ReplicationProtocol<?> protocolOf(Replica<?> replica) {
        String home = replica.getClass().getPackageName() + ".";
        for (ReplicationProtocol<?> protocol : Protocols.ALL)
            if (home.startsWith(protocol.getClass().getPackageName() + ".")) return protocol;
        throw Invariant.violation("%s belongs to no registered protocol", replica);
    }
}
