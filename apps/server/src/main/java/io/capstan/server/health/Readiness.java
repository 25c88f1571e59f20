package io.capstan.server.health;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.NodeStatus.ReplicaStatus;
import io.capstan.node.link.LinkFault;
import java.util.ArrayList;
import java.util.List;

/// Decides whether a node serves requests: it has loaded the catalog, its data path runs, and every
/// replica on it runs and reaches its shard's leader or, in a leaderless shard, has caught up. It
/// says nothing about the rest of the cluster; that is [StopSafety].
public final class Readiness {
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
        return missing;
    }

    /// The same, but a node also passes if it takes the reads and writes of some leaderless shard.
    public static List<String> missingToServeSome(NodeStatus status) {
        boolean servesSome =
                status.stopped().isEmpty()
                        && !status.clock().pausesNode()
                        && status.catalogVersion() != 0
                        && status.replicas().stream()
                                .anyMatch(replica -> servesWithoutLeader(replica, status));
        return servesSome ? List.of() : missing(status);
    }

    private static boolean servesWithoutLeader(ReplicaStatus replica, NodeStatus status) {
        if (!replica.isLeaderless()
                || !replica.failure().isEmpty()
                || replica.status().role().isCatchingUp()) return false;
        TablePolicy policy = replica.policy().orElseThrow();
        long reached =
                replica.descriptor().members().stream()
                        .filter(member ->
                                status.peers().stream()
                                        .noneMatch(peer ->
                                                peer.id().equals(member.node())
                                                        && isUnreachable(peer)))
                        .count();
        var sizes = new QuorumSizes(policy);
        return !TableProtocol.of(policy).has(Trait.ONE_ORDER)
                && reached >= sizes.readQuorum(policy.consistency(), ReplicaCount.AS_TABLE)
                && reached >= sizes.writeQuorum(ReplicaCount.AS_TABLE);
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
