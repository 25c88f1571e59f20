package io.capstan.server.health;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.host.QuorumNeeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Decides which replicas of a shard keep up, from what the nodes report about themselves and each
/// other. `capstan status`, `capstan doctor` and `/safe-to-stop` all ask it, so that they never
/// disagree.
///
/// A replica keeps up if its node runs and can write, if it has the data that its leader has
/// committed, and if it and the other replicas that keep up hear each other. What is unknown counts
/// against it: a wrong "safe" costs more than a wrong "not safe".
public final class ClusterHealth {
    /// A replica that lacks more committed entries than this is still catching up. Under load a
    /// healthy one always lacks some that are on their way.
    static final long MAX_LAG = 1_000;

    private static final String ALIVE = "alive";
    private static final String DISK_NORMAL = "normal";

    private final SortedMap<String, NodeReport> reports = new TreeMap<>();
    private final Map<NodeAndShard, List<NodeReport.ReplicaReport>> replicas = new HashMap<>();
    private final boolean trustsPeers;

    private record NodeAndShard(String node, long shard) {}

    private ClusterHealth(Collection<NodeReport> reports, boolean trustsPeers) {
        for (NodeReport report : reports) this.reports.put(report.id(), report);
        for (NodeReport report : this.reports.values())
            for (NodeReport.ReplicaReport replica : report.replicas())
                replicas.computeIfAbsent(
                                new NodeAndShard(report.id(), replica.shard()),
                                _ -> new ArrayList<>())
                        .add(replica);
        this.trustsPeers = trustsPeers;
    }

    private Stream<NodeReport.ReplicaReport> replicas(NodeReport node, ShardDescriptor shard) {
        return replicas
                .getOrDefault(new NodeAndShard(node.id(), shard.shard().value()), List.of())
                .stream();
    }

    /// A node without a report does not work.
    public static ClusterHealth of(Collection<NodeReport> reports) {
        return new ClusterHealth(reports, false);
    }

    /// A node without a report is judged by what the others say about it: its admin port may be
    /// closed to the one that asks.
    static ClusterHealth trustingPeers(Collection<NodeReport> reports) {
        return new ClusterHealth(reports, true);
    }

    /// The state of a shard of a table with this policy; of an unknown table, if it is empty.
    public ShardHealth of(ShardDescriptor shard, Optional<TablePolicy> policy) {
        SortedMap<NodeId, String> problems = new TreeMap<>();
        SortedSet<NodeId> candidates = new TreeSet<>();
        for (Member member : shard.members()) {
            if (shard.configuration().isLearner(member.replica())) continue;
            String problem = problem(shard, member.node());
            if (problem.isEmpty()) candidates.add(member.node());
            else problems.put(member.node(), problem);
        }
        SortedSet<NodeId> working = largestConnected(candidates, new TreeSet<>());
        for (NodeId node : candidates)
            if (!working.contains(node)) problems.put(node, disconnected(node, working));
        QuorumNeeds needs =
                reports.values().stream()
                        .flatMap(report -> replicas(report, shard))
                        .map(NodeReport.ReplicaReport::needs)
                        .reduce(QuorumNeeds.NONE, QuorumNeeds::and);
        return new ShardHealth(shard, policy, needs, working, problems);
    }

    // ---- one replica ------------------------------------------------------------------------

    /// Why the node's replica does not keep up, as far as it does not depend on who hears whom;
    /// empty if it does.
    private String problem(ShardDescriptor shard, NodeId node) {
        long lag = lag(shard, node);
        if (lag > MAX_LAG) return "it still lacks " + lag + " entries";
        NodeReport report = reports.get(node.toString());
        if (report == null)
            return trustsPeers && isHeardByAll(node) ? "" : "nothing is heard from it";
        if (!report.stopped().isEmpty()) return "it has stopped: " + report.stopped();
        if (isDiskFull(report)) return "its disk is " + report.disk();
        return replicas(report, shard)
                .findFirst()
                .map(ClusterHealth::problem)
                .orElse("it has no replica that runs");
    }

    private boolean isHeardByAll(NodeId node) {
        return reports.values().stream().allMatch(report -> hears(report, node));
    }

    private static String problem(NodeReport.ReplicaReport replica) {
        if (!replica.failure().isEmpty()) return "its replica has stopped: " + replica.failure();
        if (replica.isSpare()) return "";
        boolean isCatchingUp = replica.voters() == 0 || replica.role().isCatchingUp();
        return isCatchingUp ? "its replica is still catching up" : "";
    }

    /// Whether the node cannot write. An older program does not say; its replicas fall behind.
    static boolean isDiskFull(NodeReport report) {
        return !report.disk().isEmpty() && !report.disk().equals(DISK_NORMAL);
    }

    /// How many committed entries the node lacks according to the shard's leader.
    private long lag(ShardDescriptor shard, NodeId node) {
        return reports.values().stream()
                .flatMap(report -> replicas(report, shard))
                .filter(NodeReport.ReplicaReport::leads)
                .mapToLong(leader -> leader.lags().getOrDefault(node.toString(), 0L))
                .max()
                .orElse(0);
    }

    // ---- who hears whom ---------------------------------------------------------------------

    /// The largest group of these nodes in which all hear each other. A node that is cut off hears
    /// nobody, and must not make the others look bad.
    private SortedSet<NodeId> largestConnected(
            SortedSet<NodeId> nodes, SortedSet<NodeId> atLeastLargerThan) {
        if (nodes.size() <= atLeastLargerThan.size()) return atLeastLargerThan;
        for (NodeId one : nodes)
            for (NodeId other : nodes.tailSet(one))
                if (!one.equals(other) && !(hears(one, other) && hears(other, one))) {
                    // Of two equal groups, the one without the node that is not heard.
                    NodeId unheard = hears(one, other) ? one : other;
                    SortedSet<NodeId> found =
                            largestConnected(without(nodes, unheard), atLeastLargerThan);
                    NodeId listener = unheard.equals(one) ? other : one;
                    return largestConnected(without(nodes, listener), found);
                }
        return nodes;
    }

    static SortedSet<NodeId> without(SortedSet<NodeId> nodes, NodeId one) {
        TreeSet<NodeId> rest = new TreeSet<>(nodes);
        rest.remove(one);
        return rest;
    }

    /// Whether a node says that it hears another, accepts its messages and reaches it without a
    /// relay, which may be the next node to fail. A node without a report says nothing against
    /// others.
    private boolean hears(NodeId listener, NodeId speaker) {
        NodeReport report = reports.get(listener.toString());
        return report == null ? trustsPeers : hears(report, speaker);
    }

    private static boolean hears(NodeReport report, NodeId speaker) {
        return report.peers().stream()
                .anyMatch(peer ->
                        peer.id().equals(speaker.toString())
                                && peer.liveness().equals(ALIVE)
                                && peer.refused().isEmpty()
                                && peer.linkFault().isEmpty());
    }

    private String disconnected(NodeId node, SortedSet<NodeId> working) {
        List<String> names = new ArrayList<>();
        for (NodeId other : working)
            if (!hears(node, other) || !hears(other, node)) names.add(nameOf(other));
        return "no connection between it and " + String.join(", ", names);
    }

    /// The node's name, as any node reports it.
    public String nameOf(NodeId node) {
        NodeReport own = reports.get(node.toString());
        if (own != null) return own.name();
        return reports.values().stream()
                .flatMap(report -> report.peers().stream())
                .filter(peer -> peer.id().equals(node.toString()))
                .map(NodeReport.PeerReport::name)
                .findFirst()
                .orElse(node.toString());
    }
}
