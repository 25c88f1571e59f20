package io.capstan.node.host;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.node.keys.Accusation;
import io.capstan.node.link.LinkFault;
import io.capstan.node.overload.OverloadStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The status of a node, at one moment between two turns.
///
/// - `incarnation`: how often this node has started.
/// - `catalogVersion`: the version of its catalog, 0 for none yet.
/// - `stopped`: why the data path has stopped for good; empty while it runs.
/// - `disk`: whether the node can write to its log and its store.
/// - `replicas`: all replicas here, ascending by shard and replica id.
/// - `lost`: shards whose replica here has lost records and stays closed.
/// - `peers`: every other node in the catalog, ascending by id.
/// - `version`: the cluster's version, and what the node's program supports.
/// - `accusations`: the lies that this node has seen since it started.
/// - `firstShards`: the first shard of each table in the catalog, by the name of the table.
public record NodeStatus(
        NodeId id,
        String name,
        ClusterId cluster,
        long incarnation,
        long catalogVersion,
        String stopped,
        ResourcePressure.Level disk,
        List<ReplicaStatus> replicas,
        List<LostReplica> lost,
        List<PeerStatus> peers,
        VersionStatus version,
        List<Accusation> accusations,
        OverloadStatus overload,
        ClockStatus clock,
        Map<String, ShardDescriptor> firstShards) {
    public NodeStatus {
        replicas = List.copyOf(replicas);
        lost = List.copyOf(lost);
        peers = List.copyOf(peers);
    }

    /// One replica. `failure`: why it has stopped, empty while it runs; `status` is then its last
    /// one. `descriptor`: the one in force at its applied position; epoch 0: not initialized yet.
    /// `policy`: its table's, empty if the node does not know the table.
    public record ReplicaStatus(
            ActorAddress address,
            ShardDescriptor descriptor,
            ActorStatus status,
            String failure,
            Optional<TablePolicy> policy,
            QuorumNeeds needs) {
        /// Of a table that the node does not know.
        public ReplicaStatus(
                ActorAddress address,
                ShardDescriptor descriptor,
                ActorStatus status,
                String failure) {
            this(address, descriptor, status, failure, Optional.empty(), QuorumNeeds.NONE);
        }

        /// Whether its table is known to work without leaders.
        public boolean isLeaderless() {
            return policy.filter(its -> !TableProtocol.of(its).has(Trait.LEADER)).isPresent();
        }

        /// Whether it needs a leader and knows none.
        public boolean lacksLeader() {
            return !isLeaderless() && status.lacksLeader();
        }
    }

    /// `problem`: a sentence without its subject, the node; empty if there is none.
    public record ClockStatus(boolean pausesNode, String problem) {
        public static final ClockStatus NORMAL = new ClockStatus(false, "");
    }

    public record LostReplica(ShardId shard, String why) {}

    /// Another node. `admin`: its HTTP address, empty if it has published none. `suspicion`: why it
    /// is suspected; empty if this node and all others consider it alive. `refusedFrames`: why this
    /// node refuses its frames; empty if it accepts them.
    public record PeerStatus(
            NodeId id,
            String name,
            String address,
            String admin,
            Liveness liveness,
            Optional<Suspicion> suspicion,
            String refusedFrames,
            Optional<LinkFault> linkFault) {}

    /// - `forMillis`: how long this node has held its current opinion of the other.
    /// - `why`: what was observed here, as a sentence; `phi`: how unlikely the silence on the link
    ///   is.
    /// - `accusers`: the names of all nodes known to have probed it without an answer.
    public record Suspicion(long forMillis, String why, double phi, List<String> accusers) {
        public Suspicion {
            accusers = List.copyOf(accusers);
        }
    }
}
