package io.capstan.console.lab;

import io.capstan.console.fault.LinkSetting;
import io.capstan.console.fault.NodeFaults;
import io.capstan.console.lab.FaultTimeline.Phase;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.node.Protocols;
import io.capstan.placement.ring.HashRing;
import io.capstan.recording.scenario.TranscriptStep;
import io.capstan.server.RestartableNode.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Writes the faults of the lab as a scenario for one table (`testing/scenarios/README.md`).
///
/// The answers to single requests depend on timing, so the scenario does not list them. It expects
/// what must hold in every run: the table's level, and that every node serves again at the end.
public final class ScenarioWriter {
    /// Longer times without faults are shortened.
    private static final long MAX_HEALTHY_MILLIS = 3_000;

    /// The shard of the first table that is created in a new cluster.
    private static final ShardId FIRST_TABLE_SHARD = new ShardId(ShardId.SYSTEM.value() + 1);

    private static final Phase HEALTHY = new Phase(0, Map.of(), List.of());

    private final TableEntry table;
    private final List<String> nodes;
    private final List<Phase> phases;
    private final long endMillis;

    public ScenarioWriter(
            TableEntry table, List<String> nodes, List<Phase> phases, long endMillis) {
        this.table = table;
        this.nodes = nodes;
        this.phases = phases;
        this.endMillis = endMillis;
    }

    public String text() {
        List<TranscriptStep> steps = new ArrayList<>(List.of(cluster()));
        // The lab's tables were in use before its first fault.
        if (!phases.getFirst().isHealthy())
            steps.add(new TranscriptStep(List.of(), List.of("load 1s " + level()), ""));
        Phase before = HEALTHY;
        for (int i = 0; i < phases.size(); i++) {
            List<String> commands = changes(before, phases.get(i));
            for (String node : nodes)
                if (before.stateOf(node) != State.PAUSED
                        && phases.get(i).stateOf(node) == State.PAUSED)
                    commands.add("pause " + name(node) + " " + pauseMillis(node, i) + "ms");
            commands.add("load " + durationMillis(i) + "ms " + level());
            steps.add(new TranscriptStep(List.of(), commands, ""));
            before = phases.get(i);
        }
        steps.add(verdict(before));
        steps.add(recovery());
        return TranscriptStep.print(steps);
    }

    /// Real nodes replay only tables with a replica on each node. Where the protocol allows no such
    /// number, the table keeps its own, and only the simulator replays it.
    private TranscriptStep cluster() {
        Map<String, String> options = new TreeMap<>(PolicyOptions.toOptions(table.policy()));
        options.remove("shards");
        options.put("replicas", Integer.toString(nodes.size()));
        boolean isOnEachNode = Protocols.REGISTRY.parse(options) instanceof PolicyCheck.Accepted;
        int replicas = isOnEachNode ? nodes.size() : table.policy().replicas();
        options.put("replicas", Integer.toString(replicas));
        List<String> command =
                List.of(
                        "cluster "
                                + nodes.size()
                                + " "
                                + options.entrySet().stream()
                                        .map(Map.Entry::toString)
                                        .collect(Collectors.joining(" ")));
        List<String> comments =
                new ArrayList<>(
                        List.of(
                                "# Faults from the lab, on a table like "
                                        + table.name()
                                        + " with one shard and "
                                        + (isOnEachNode
                                                ? "a replica on each node."
                                                : replicas + " replicas."),
                                "# The nodes were "
                                        + String.join(", ", nodes)
                                        + ". Replay this file with one of:",
                                "#   capstan sim --scenario FILE"));
        if (isOnEachNode) comments.add("#   capstan verify --scenario FILE");
        return new TranscriptStep(comments, command, clusterOutput(nodes.size(), replicas));
    }

    /// What the command `cluster` prints, such as `3 nodes, table kv on n1 n3 n2`: it lists the
    /// replicas in the order in which the ring chooses them.
    private static String clusterOutput(int count, int replicas) {
        List<NodeId> ring = IntStream.rangeClosed(1, count).mapToObj(NodeId::new).toList();
        return (count == 1 ? "1 node" : count + " nodes")
                + ", table kv on "
                + HashRing.of(ring).owners(FIRST_TABLE_SHARD, replicas).stream()
                        .map(NodeId::toString)
                        .collect(Collectors.joining(" "));
    }

    private List<String> changes(Phase before, Phase after) {
        List<String> commands = new ArrayList<>();
        boolean heals = !after.links().containsAll(before.links());
        if (heals) commands.add("heal");
        for (LinkSetting link : after.links())
            if (heals || !before.links().contains(link)) commands.add(command(link));
        for (String node : nodes) {
            boolean stopped = after.stateOf(node) == State.STOPPED;
            if (stopped != (before.stateOf(node) == State.STOPPED))
                commands.add((stopped ? "crash " : "restart ") + name(node));
        }
        return commands;
    }

    private String command(LinkSetting link) {
        return link.cut()
                ? "partition {" + name(link.from()) + "} | {" + name(link.to()) + "}"
                : "slow "
                        + name(link.from())
                        + " "
                        + name(link.to())
                        + " "
                        + link.delayMillis()
                        + "ms";
    }

    private TranscriptStep verdict(Phase last) {
        List<String> commands = changes(last, HEALTHY);
        commands.add("load 2s " + level());
        commands.add("judge " + level());
        return new TranscriptStep(
                List.of(
                        "# The table kept its level. Name another one after 'judge' to check that instead."),
                commands,
                "holds");
    }

    private TranscriptStep recovery() {
        TablePolicy policy = table.policy();
        String read = "linearizable";
        List<String> commands = new ArrayList<>(List.of("put healed yes for 30s"));
        if (policy.has(Trait.REQUEST_QUORUMS)) {
            read = level() + " from all";
        } else if (!policy.has(Trait.LINEARIZABLE)) {
            read = level().toString();
            commands.add("pass 10s");
        }
        for (String node : nodes)
            commands.add("get healed " + read + " at " + name(node) + " for 30s");
        return new TranscriptStep(
                List.of("# Every node serves again."),
                commands,
                "ok" + "\nyes".repeat(nodes.size()));
    }

    private long pauseMillis(String node, int firstPhase) {
        return IntStream.range(firstPhase, phases.size())
                .takeWhile(i -> phases.get(i).stateOf(node) == State.PAUSED)
                .mapToLong(this::durationMillis)
                .sum();
    }

    /// Faults end by themselves, even if nobody was watching to record it.
    private long durationMillis(int index) {
        Phase phase = phases.get(index);
        long end = index + 1 < phases.size() ? phases.get(index + 1).startMillis() : endMillis;
        return Math.clamp(
                end - phase.startMillis(),
                1,
                phase.isHealthy() ? MAX_HEALTHY_MILLIS : NodeFaults.HEAL_AFTER.toMillis());
    }

    private Consistency level() {
        return table.policy().consistency();
    }

    private String name(String node) {
        return "n" + (nodes.indexOf(node) + 1);
    }
}
