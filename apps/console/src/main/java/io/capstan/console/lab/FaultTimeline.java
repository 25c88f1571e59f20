package io.capstan.console.lab;

import io.capstan.console.fault.LinkSetting;
import io.capstan.console.fault.NodeFaults;
import io.capstan.server.RestartableNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The faults that the nodes have reported over time, whoever caused or ended them.
public final class FaultTimeline {
    /// Older phases are dropped. Each one is complete by itself, so the rest can still be replayed.
    private static final int MAX_PHASES = 200;

    /// A time without a change. It has the faults of the nodes that reported any, by name.
    public record Phase(
            long startMillis, Map<String, RestartableNode.State> halted, List<LinkSetting> links) {
        RestartableNode.State stateOf(String node) {
            return halted.getOrDefault(node, RestartableNode.State.RUNNING);
        }

        boolean isHealthy() {
            return halted.isEmpty() && links.isEmpty();
        }
    }

    private final Map<String, NodeFaults.Report> reports = new TreeMap<>();
    private final ArrayDeque<Phase> phases = new ArrayDeque<>();

    /// A node that does not answer, as during its restart, keeps the faults that it last reported.
    void add(long timeMillis, Map<String, NodeFaults.Report> answers) {
        if (!phases.isEmpty() && timeMillis < phases.getLast().startMillis()) return;
        reports.putAll(answers);
        Map<String, RestartableNode.State> halted = new TreeMap<>();
        List<LinkSetting> links = new ArrayList<>();
        reports.forEach((name, report) -> {
            if (report.state() != RestartableNode.State.RUNNING) halted.put(name, report.state());
            report.links().stream()
                    .filter(link -> link.from().compareTo(link.to()) < 0)
                    .forEach(links::add);
        });
        Phase last = phases.peekLast();
        if (last != null && last.halted().equals(halted) && last.links().equals(links)) return;
        if (phases.size() == MAX_PHASES) phases.removeFirst();
        phases.add(new Phase(timeMillis, halted, links));
    }

    List<Phase> phases() {
        return List.copyOf(phases);
    }
}
