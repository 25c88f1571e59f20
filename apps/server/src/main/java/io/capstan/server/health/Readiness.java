package io.capstan.server.health;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.NodeStatus.ReplicaStatus;
import io.capstan.node.link.LinkFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Decides whether a node serves requests: it has loaded the catalog, its data path runs, and every
/// replica on it runs and reaches its shard's leader or, in a leaderless shard, has caught up. A
/// node that follows no leader must reach a majority of the system group. It says nothing about the
/// rest of the cluster; that is [StopSafety].
public final class Readiness {
    /// What SQL needs besides the replicas of a table.
    public interface Logins {
        /// Whether no session can start to use `table` while those tables are out of reach.
        boolean failFor(String table, Predicate<String> isUnreachable);
    }

    private Readiness() {}

    /// What is missing, one line each; empty if the node is ready.
    public static List<String> missing(NodeStatus status) {
        List<String> missing = new ArrayList<>();
        if (status.clock().pausesNode()) missing.add("the node " + status.clock().problem());
        if (!status.stopped().isEmpty())
            missing.add("the data path has stopped: " + status.stopped());
        if (status.catalogVersion() == 0) missing.add("the catalog has not been loaded yet");
        for (ReplicaStatus replica : status.replicas()) {
            if (!replica.failure().isEmpty())
                missing.add(replica.address() + " has stopped: " + replica.failure());
            else if (replica.lacksLeader()) missing.add(replica.address() + " knows no leader");
            else if (replica.isLeaderless() && replica.status().role().isCatchingUp())
                missing.add(replica.address() + " is still catching up");
        }
        for (NodeStatus.PeerStatus peer : status.peers())
            peer.linkFault()
                    .filter(fault -> fault.blocksRequests() && followsLeaderOn(peer, status))
                    .ifPresent(fault ->
                            missing.add(
                                    "the link to the leader "
                                            + peer.name()
                                            + " "
                                            + fault.describe()));
        if (status.replicas().stream().allMatch(ReplicaStatus::isLeaderless) && isCutOff(status))
            missing.add("the node reaches no majority of the system group");
        return missing;
    }

    private static boolean isCutOff(NodeStatus status) {
        return status.firstShards().values().stream()
                .filter(shard -> shard.table().equals(TableId.SYSTEM))
                .anyMatch(shard -> !shard.hasMajority(node -> reaches(node, status)));
    }

    /// The same, but a node also passes if it takes the reads and writes of some leaderless shard.
    public static List<String> missingToServeSome(NodeStatus status, Logins logins) {
        List<String> missing = missing(status);
        if (missing.isEmpty()) return missing;
        Set<TableId> closed = tablesWithoutLogins(status, logins);
        boolean servesSome =
                status.stopped().isEmpty()
                        && !status.clock().pausesNode()
                        && status.catalogVersion() != 0
                        && status.replicas().stream()
                                .filter(replica -> !closed.contains(replica.descriptor().table()))
                                .anyMatch(replica -> servesWithoutLeader(replica, status));
        return servesSome ? List.of() : missing;
    }

    private static Set<TableId> tablesWithoutLogins(NodeStatus status, Logins logins) {
        Predicate<String> isUnreachable =
                table -> {
                    ShardDescriptor shard = status.firstShards().get(table);
                    return shard != null
                            && shard.members().stream()
                                    .noneMatch(member -> reaches(member.node(), status));
                };
        return status.firstShards().entrySet().stream()
                .filter(table -> logins.failFor(table.getKey(), isUnreachable))
                .map(table -> table.getValue().table())
                .collect(Collectors.toSet());
    }

    private static boolean servesWithoutLeader(ReplicaStatus replica, NodeStatus status) {
        if (!replica.isLeaderless()
                || !replica.failure().isEmpty()
                || replica.status().role().isCatchingUp()) return false;
        TablePolicy policy = replica.policy().orElseThrow();
        long reached =
                replica.descriptor().members().stream()
                        .filter(member -> reaches(member.node(), status))
                        .count();
        var sizes = new QuorumSizes(policy);
        return !TableProtocol.of(policy).has(Trait.ONE_ORDER)
                && reached >= sizes.readQuorum(policy.consistency(), ReplicaCount.AS_TABLE)
                && reached >= sizes.writeQuorum(ReplicaCount.AS_TABLE);
    }

    private static boolean reaches(NodeId node, NodeStatus status) {
        return status.peers().stream()
                .noneMatch(peer -> peer.id().equals(node) && isUnreachable(peer));
    }

    private static boolean isUnreachable(NodeStatus.PeerStatus peer) {
        return peer.liveness() == Liveness.DEAD
                || peer.linkFault().filter(LinkFault::blocksRequests).isPresent();
    }

    private static boolean followsLeaderOn(NodeStatus.PeerStatus peer, NodeStatus status) {
        return status.replicas().stream()
                .anyMatch(replica -> replica.status().leader().equals(peer.id()));
    }
}
