package io.capstan.server.health;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A running node whose frames other nodes refuse, so that it cannot take part. `by`: the names of
/// those nodes; `why`: the first one's reason, with advice.
record RejectedNode(String node, List<String> by, String why) {
    static List<RejectedNode> findIn(ClusterReport report) {
        TreeMap<String, RejectedNode> all = new TreeMap<>();
        for (ClusterReport.Node node : report.nodes())
            for (NodeReport.PeerReport peer :
                    node.report().map(NodeReport::peers).orElse(List.of()))
                if (!peer.refused().isEmpty())
                    all.merge(
                            peer.name(),
                            new RejectedNode(peer.name(), List.of(node.name()), peer.refused()),
                            RejectedNode::merge);
        return List.copyOf(all.values());
    }

    private RejectedNode merge(RejectedNode other) {
        List<String> both = Stream.concat(by.stream(), other.by.stream()).toList();
        return new RejectedNode(node, both, why);
    }

    /// For people.
    String line() {
        return "the frames of " + node + " are refused by " + String.join(", ", by) + ": " + why;
    }
}
