package io.capstan.server.health;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.locality.LocalMajority;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.Protocols;
import io.capstan.node.host.QuorumNeeds;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Which nodes keep up in one shard, why the others do not, and what the shard can still lose.
///
/// A shard serves while reads and writes at its table's default level succeed: with as many voters
/// as its protocol needs if it has a leader, and otherwise with as many replicas as R and W ask
/// for. Working spares count towards W. During a change of members both the old and the new ones
/// must suffice.
public record ShardHealth(
        ShardDescriptor shard,
        Optional<TablePolicy> policy,
        QuorumNeeds needs,
        SortedSet<NodeId> keepingUp,
        SortedMap<NodeId, String> problems) {
    public ShardHealth {
        keepingUp = Collections.unmodifiableSortedSet(new TreeSet<>(keepingUp));
        problems = Collections.unmodifiableSortedMap(new TreeMap<>(problems));
    }

    public boolean isSystemGroup() {
        return shard.shard().equals(ShardId.SYSTEM);
    }

    public boolean serves() {
        return serves(keepingUp);
    }

    /// Whether the shard goes on serving if this node stops.
    public boolean servesWithout(NodeId node) {
        return serves(ClusterHealth.without(keepingUp, node));
    }

    /// How many nodes may fail, whichever they are, while the shard goes on serving; -1 if it does
    /// not serve now.
    public int spareNodes() {
        int failures = -1;
        while (failures < keepingUp.size() && servesWithoutAny(failures + 1, keepingUp)) failures++;
        return failures;
    }

    private boolean servesWithoutAny(int failures, SortedSet<NodeId> working) {
        if (failures == 0) return serves(working);
        for (NodeId node : working)
            if (!servesWithoutAny(failures - 1, ClusterHealth.without(working, node))) return false;
        return !working.isEmpty();
    }

    /// How many replicas with rows keep up.
    public long working() {
        return count(shard.configuration().voters(), keepingUp);
    }

    /// How many of them the shard needs now.
    public long needed() {
        SortedSet<ReplicaId> voters = shard.configuration().voters();
        if (isLeaderless()) return needed(guarantees().orElseThrow(), voters, keepingUp);
        return guarantees()
                .filter(all -> all.policy().describesProtocol())
                .map(all -> Math.max(1L, all.policy().replicas() - all.writeFaultTolerance()))
                .orElse(voters.size() / 2 + 1L);
    }

    private boolean serves(SortedSet<NodeId> working) {
        Configuration members = shard.configuration();
        if (!isLeaderless())
            return Protocols.REGISTRY.serves(
                    policy.orElse(TablePolicy.DEFAULT), shard, working::contains);
        Guarantees all = guarantees().orElseThrow();
        return regionWithoutMajority(working).isEmpty()
                && suffices(all, members.voters(), working)
                && (!members.isJoint() || suffices(all, members.outgoing(), working));
    }

    private boolean suffices(
            Guarantees all, SortedSet<ReplicaId> voters, SortedSet<NodeId> working) {
        return count(voters, working) >= needed(all, voters, working);
    }

    private long needed(Guarantees all, SortedSet<ReplicaId> voters, SortedSet<NodeId> working) {
        int mayBeDown = Math.min(all.writeFaultTolerance(), all.readFaultTolerance());
        long spares = count(shard.configuration().spares(), working);
        return Math.max(
                Math.min(voters.size(), needs.replicas()),
                Math.max(voters.size() - mayBeDown, all.writeQuorum() - spares));
    }

    /// A region whose `local_majority` is not among these nodes. The clients of one that is down as
    /// a whole have gone elsewhere.
    Optional<String> regionWithoutMajority(SortedSet<NodeId> working) {
        return needs.localMajorities(shard).stream()
                .filter(local ->
                        keepingUp.stream().anyMatch(local::includes)
                                && !local.isMetByNodes(working::contains))
                .map(LocalMajority::region)
                .findFirst();
    }

    private long count(SortedSet<ReplicaId> replicas, SortedSet<NodeId> working) {
        return replicas.stream().filter(replica -> works(replica, working)).count();
    }

    private boolean works(ReplicaId replica, SortedSet<NodeId> working) {
        return shard.nodeOf(replica).filter(working::contains).isPresent();
    }

    private boolean isLeaderless() {
        return guarantees()
                .filter(all -> !TableProtocol.of(all.policy()).has(Trait.LEADER))
                .isPresent();
    }

    /// Empty if the table or its protocol is unknown.
    private Optional<Guarantees> guarantees() {
        return policy.map(Protocols.REGISTRY::guarantees)
                .flatMap(found ->
                        found instanceof ParseResult.Value<Guarantees>(Guarantees all)
                                ? Optional.of(all)
                                : Optional.empty());
    }
}
