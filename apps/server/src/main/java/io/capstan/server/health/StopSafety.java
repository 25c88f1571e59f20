package io.capstan.server.health;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.JournalName;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.NodeStatus.ReplicaStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// Decides whether this node can be stopped while all of its shards go on serving, from its own
/// status and those of the nodes that share shards with it ([ClusterHealth]).
///
/// Readiness does not answer that question: of three ready nodes one may stop, not two, and
/// Kubernetes' readiness probe looks at one pod at a time.
public final class StopSafety {
    private StopSafety() {}

    /// The shards that would refuse requests, one line each; empty if the node can be stopped.
    /// `others`: the status of the other nodes that answered.
    public static List<String> shardsLosingMajority(
            NodeStatus status, Collection<NodeReport> others) {
        ClusterHealth health = healthOf(status, others);
        // Only its own side needs a journal, and it stays on the disk.
        List<TableId> journals =
                status.firstShards().entrySet().stream()
                        .filter(table -> JournalName.isOne(table.getKey()))
                        .map(table -> table.getValue().table())
                        .toList();
        List<String> lost = new ArrayList<>();
        for (ReplicaStatus replica : status.replicas()) {
            if (replica.descriptor().configuration().isLearner(replica.address().replica())
                    || journals.contains(replica.descriptor().table())) continue;
            ShardHealth shard = health.of(replica.descriptor(), replica.policy());
            if (!shard.servesWithout(status.id()))
                lost.add(
                        describeLoss(health, shard)
                                + shard.regionWithoutMajority(
                                                ClusterHealth.without(
                                                        shard.keepingUp(), status.id()))
                                        .map(region -> " (local_majority of region=" + region + ")")
                                        .orElse(""));
        }
        return lost;
    }

    /// The replicas of this node that would not count if another node stopped, one line each. Of
    /// its learners only those of memory tables are among them: they replace what a restart lost.
    public static List<String> replicasBehind(NodeStatus status, Collection<NodeReport> others) {
        ClusterHealth health = healthOf(status, others);
        List<String> behind = new ArrayList<>();
        for (ReplicaStatus replica : status.replicas()) {
            String problem =
                    health.of(replica.descriptor(), replica.policy()).problems().get(status.id());
            if (problem != null) behind.add(replica.address() + ": " + problem);
            else if (isBeingRefilled(replica)) behind.add(replica.address() + " is being refilled");
        }
        return behind;
    }

    private static boolean isBeingRefilled(ReplicaStatus replica) {
        return replica.descriptor().configuration().isLearner(replica.address().replica())
                && replica.policy()
                        .filter(its -> TableProtocol.of(its).has(Trait.IN_MEMORY))
                        .isPresent();
    }

    private static ClusterHealth healthOf(NodeStatus status, Collection<NodeReport> others) {
        List<NodeReport> reports = new ArrayList<>(others);
        reports.add(NodeReport.parse(StatusJson.of(status)));
        return ClusterHealth.trustingPeers(reports);
    }

    private static String describeLoss(ClusterHealth health, ShardHealth shard) {
        String missing =
                shard.problems().entrySet().stream()
                        .map(each -> health.nameOf(each.getKey()) + ": " + each.getValue())
                        .collect(Collectors.joining(", "));
        return (shard.isSystemGroup() ? "the system group" : "shard " + shard.shard().shard())
                + (shard.policy().filter(TablePolicy::describesProtocol).isPresent()
                        ? " would lose its quorum: "
                        : " would lose its majority: ")
                + (missing.isEmpty() ? "it has too few replicas" : missing);
    }
}
