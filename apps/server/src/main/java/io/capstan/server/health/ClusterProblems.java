package io.capstan.server.health;

import java.util.ArrayList;
import java.util.List;

/// The problems of a cluster with advice, one sentence each; empty if there are none.
public record ClusterProblems(List<String> problems) {
    public static ClusterProblems of(ClusterReport report) {
        List<String> problems = new ArrayList<>();
        // These come first, because they also look like faults of the network.
        for (ClusterReport.Node node : report.nodes())
            node.report()
                    .map(NodeReport::clockProblem)
                    .filter(problem -> !problem.isEmpty())
                    .ifPresent(problem -> problems.add(node.name() + " " + problem));
        problems.addAll(report.refusals());
        for (ClusterReport.Node node : report.nodes()) {
            if (!node.isAlive()) problems.add(silent(node));
            if (report.isCutOff(node))
                problems.add(
                        node.name() + " is cut off: it hears no other node; check its network");
            node.report()
                    .filter(ClusterHealth::isDiskFull)
                    .map(ClusterProblems::disk)
                    .ifPresent(problems::add);
            node.report().map(ClusterProblems::brokenLinks).ifPresent(problems::addAll);
            node.lostReplicas().forEach(lost -> problems.add(lost(node, lost, report)));
            for (NodeReport.ReplicaReport replica : node.replicaReports())
                if (!replica.failure().isEmpty() && !isLost(node, replica))
                    problems.add(failed(node, replica));
        }

        CaughtLiar.findIn(report).forEach(liar -> problems.add(liar.line()));
        for (ShardReport shard : report.shards()) {
            if (shard.missesLeader()) problems.add(missingLeader(shard));
            if (shard.onlyCatchesUp())
                problems.add(
                        "s"
                                + shard.id()
                                + " serves no requests: the replicas that answer are still catching up");
        }
        return new ClusterProblems(problems);
    }

    private static List<String> brokenLinks(NodeReport node) {
        return node.peers().stream()
                .filter(peer -> !peer.linkFault().isEmpty())
                .map(peer ->
                        "the link from "
                                + node.name()
                                + " to "
                                + peer.name()
                                + " "
                                + peer.linkFault())
                .toList();
    }

    private static String silent(ClusterReport.Node node) {
        return node.name()
                + " is "
                + node.state()
                + ": restart it; if its disk is lost: "
                + replace(node);
    }

    private static String disk(NodeReport node) {
        return "the disk of "
                + node.name()
                + " is "
                + node.disk()
                + ": it accepts no writes; "
                + (node.disk().equals("stalled")
                        ? "check the device and its mount, or stop the node"
                        : "free space there, delete rows or drop tables");
    }

    private static String lost(
            ClusterReport.Node node, NodeReport.LostReport lost, ClusterReport report) {
        if (report.shards().stream()
                .noneMatch(shard ->
                        shard.id() == lost.shard() && !shard.missesLeader() && shard.working() > 1))
            return "s"
                    + lost.shard()
                    + " on "
                    + node.name()
                    + " is closed: "
                    + lost.why()
                    + ". Too few other replicas work: start those that are down; if it stays closed, stop all nodes and run capstan recover, which saves what is left";
        return "s"
                + lost.shard()
                + " on "
                + node.name()
                + " is closed: "
                + lost.why()
                + ": "
                + node.name()
                + " replaces the replica automatically; if that does not happen: "
                + replace(node);
    }

    private static boolean isLost(ClusterReport.Node node, NodeReport.ReplicaReport replica) {
        return node.lostReplicas().stream().anyMatch(lost -> lost.shard() == replica.shard());
    }

    private static String failed(ClusterReport.Node node, NodeReport.ReplicaReport replica) {
        return "s"
                + replica.shard()
                + " on "
                + node.name()
                + " has stopped: "
                + replica.failure()
                + ": restart "
                + node.name()
                + "; if it stops again: "
                + replace(node);
    }

    private static String replace(ClusterReport.Node node) {
        return "capstan node replace " + node.name() + " --with NEW";
    }

    private static String missingLeader(ShardReport shard) {
        return "s"
                + shard.id()
                + " has no leader: "
                + shard.working()
                + " of its replicas answer, but a leader needs a quorum of them (with primary_backup, one that is in sync); if the others are lost for good, see capstan recover --help";
    }
}
