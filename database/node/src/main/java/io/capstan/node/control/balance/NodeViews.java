package io.capstan.node.control.balance;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.statistics.ClusterStatistics;
import io.capstan.core.statistics.NodeStatistics;
import io.capstan.node.control.job.HealJob;
import io.capstan.node.control.job.JobContext;
import io.capstan.node.control.job.NodeStates;
import io.capstan.placement.balance.BalanceOptions;
import io.capstan.placement.balance.NodeView;
import io.capstan.placement.balance.NodeView.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Describes the nodes for the planner.
final class NodeViews {
    private final SortedMap<NodeId, NodeView> views = new TreeMap<>();
    private final List<NodeId> newcomers = new ArrayList<>();

    /// `upFor`: for how long a node has been up, as far as this one knows.
    NodeViews(
            JobContext context,
            ClusterStatistics statistics,
            BalanceOptions options,
            Function<NodeId, Duration> upFor) {
        for (NodeEntry node : context.catalog().nodes()) {
            Optional<NodeStatistics> report = statistics.node(node.id());
            Duration up = upFor.apply(node.id());
            boolean settled = report.isPresent() && up.compareTo(options.delay()) >= 0;
            views.put(
                    node.id(),
                    new NodeView(
                            node.id(),
                            node.name(),
                            state(context, node.id(), settled),
                            report.map(NodeStatistics::freeBytes).orElse(Long.MAX_VALUE),
                            report.map(NodeStatistics::totalBytes).orElse(Long.MAX_VALUE)));
            if (up.compareTo(options.holdTime()) < 0) newcomers.add(node.id());
        }
    }

    private static State state(JobContext context, NodeId node, boolean settled) {
        if (!NodeStates.takesReplicas(context.catalog(), node)) return State.LEAVING;
        if (!context.isAlive(node))
            return HealJob.isHealed(context.catalog(), node) ? State.LEAVING : State.AWAY;
        return settled ? State.READY : State.STARTING;
    }

    List<NodeView> all() {
        return List.copyOf(views.values());
    }

    boolean isReady(NodeId node) {
        NodeView view = views.get(node);
        return view != null && view.state() == State.READY;
    }

    /// The nodes that have not been up for the hold time yet.
    List<NodeId> newcomers() {
        return newcomers;
    }
}
