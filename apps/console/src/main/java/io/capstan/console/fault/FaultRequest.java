package io.capstan.console.fault;

import io.capstan.console.http.RequestRefusedException;
import io.capstan.server.RestartableNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A fault as a test names it. `targets` and `from` are names of nodes or regions; without `from`,
/// a cut or delay lies between the targets and all other nodes. It can be repeated safely.
public record FaultRequest(
        Action action,
        Optional<List<String>> targets,
        Optional<List<String>> from,
        Optional<Long> delayMillis,
        Optional<Long> healAfterMillis) {
    /// `STATUS` changes nothing. `START` ends a stop or a pause.
    public enum Action {
        STATUS,
        CUT,
        DELAY,
        STOP,
        PAUSE,
        START,
        HEAL
    }

    /// The states of links and nodes that the request means in this cluster.
    public FaultChange change(List<LabNode> all) {
        return switch (action) {
            case STATUS -> throw new IllegalStateException("a status changes nothing");
            case CUT -> links(all, true, 0);
            case DELAY ->
                    links(
                            all,
                            false,
                            delayMillis.orElseThrow(() ->
                                    RequestRefusedException.invalid("delayMillis must be given")));
            case STOP -> states(all, RestartableNode.State.STOPPED);
            case PAUSE -> states(all, RestartableNode.State.PAUSED);
            case START -> states(all, RestartableNode.State.RUNNING);
            case HEAL -> FaultChange.HEAL;
        };
    }

    private FaultChange links(List<LabNode> all, boolean cut, long millis) {
        List<LabNode> side = named(targets.orElse(List.of()), all);
        List<LabNode> others = new ArrayList<>(from.map(names -> named(names, all)).orElse(all));
        others.removeAll(side);
        if (others.isEmpty())
            throw RequestRefusedException.invalid(
                    "no node is left on the other side; name the nodes of one side only");
        List<LinkSetting> links = new ArrayList<>();
        for (LabNode node : side)
            for (LabNode other : others)
                links.add(
                        new LinkSetting(
                                node.name(),
                                other.name(),
                                cut || node.isCutFrom(other.name()),
                                millis));
        return new FaultChange(false, links, List.of(), healAfterMillis);
    }

    private FaultChange states(List<LabNode> all, RestartableNode.State state) {
        List<FaultChange.NodeSetting> settings =
                named(targets.orElse(List.of()), all).stream()
                        .map(node -> new FaultChange.NodeSetting(node.name(), state))
                        .toList();
        return new FaultChange(false, List.of(), settings, healAfterMillis);
    }

    private static List<LabNode> named(List<String> names, List<LabNode> all) {
        if (names.isEmpty())
            throw RequestRefusedException.invalid("name a node or region: " + choices(all));
        return names.stream().flatMap(name -> named(name, all).stream()).distinct().toList();
    }

    /// The node with this name, or else the nodes of this region.
    public static List<LabNode> named(String name, List<LabNode> all) {
        List<LabNode> found = all.stream().filter(node -> node.name().equals(name)).toList();
        if (found.isEmpty() && !name.isEmpty())
            found = all.stream().filter(node -> node.region().equals(name)).toList();
        if (found.isEmpty())
            throw RequestRefusedException.invalid(
                    "there is no node or region '" + name + "'; there are " + choices(all));
        return found;
    }

    private static String choices(List<LabNode> all) {
        return Stream.concat(all.stream().map(LabNode::name), all.stream().map(LabNode::region))
                .filter(name -> !name.isEmpty())
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
