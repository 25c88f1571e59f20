package io.capstan.console.fault;

import io.capstan.console.http.RequestRefusedException;
import io.capstan.server.RestartableNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// A request to change faults. It can be repeated safely, since it names states and not steps.
///
/// `heal`: whether all faults end that it does not name. `healAfterMillis`: when all faults end
/// without a further change; empty for [NodeFaults#HEAL_AFTER].
public record FaultChange(
        boolean heal,
        List<LinkSetting> links,
        List<NodeSetting> nodes,
        Optional<Long> healAfterMillis) {
    /// No fault is for ever, since the test that asked for it may have crashed.
    private static final long MAX_HEAL_AFTER_MILLIS = 3_600_000;

    static final FaultChange HEAL = new FaultChange(true, List.of(), List.of());

    public FaultChange {
        if (healAfterMillis
                .filter(millis -> millis < 1 || millis > MAX_HEAL_AFTER_MILLIS)
                .isPresent())
            throw RequestRefusedException.invalid("faults can last from 1ms to 1h");
    }

    public FaultChange(boolean heal, List<LinkSetting> links, List<NodeSetting> nodes) {
        this(heal, links, nodes, Optional.empty());
    }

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
