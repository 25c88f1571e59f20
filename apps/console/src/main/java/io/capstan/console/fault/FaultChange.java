package io.capstan.console.fault;

import io.capstan.server.RestartableNode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// A request to change faults. It can be repeated safely, since it names states and not steps.
///
/// `heal`: whether all faults end that it does not name.
public record FaultChange(boolean heal, List<LinkSetting> links, List<NodeSetting> nodes) {
    static final FaultChange HEAL = new FaultChange(true, List.of(), List.of());

    /// The state that a node should have.
    public record NodeSetting(String name, RestartableNode.State state) {}

    /// The nodes that it names.
    public Set<String> names() {
        Set<String> names = new TreeSet<>();
        for (LinkSetting link : links) names.addAll(List.of(link.from(), link.to()));
        for (NodeSetting node : nodes) names.add(node.name());
        return names;
    }
}
