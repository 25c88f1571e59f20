package io.capstan.sim.scenario;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.node.Protocols;
import io.capstan.recording.scenario.CommandArguments;
import io.capstan.recording.scenario.Scenario;
import io.capstan.recording.scenario.ScenarioRequest;
import io.capstan.recording.scenario.TranscriptStep;
import io.capstan.sim.swarm.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the commands of a scenario in one world without random faults, with one table `kv` of one
/// shard.
///
/// `testing/scenarios/README.md` lists the commands.
public final class ScenarioInterpreter {
    private @Nullable RunningCluster cluster;

    /// What exists once the cluster has been created.
    private record RunningCluster(
            ScenarioWorld world, ShardView shard, ClientSteps clients, AdminSteps admin) {
        static RunningCluster of(ScenarioWorld setting) {
            ShardView group = new ShardView(setting);
            ClientSteps asking = new ClientSteps(setting, group);
            return new RunningCluster(
                    setting, group, asking, new AdminSteps(setting, group, asking));
        }

        BoundsSteps bounds() {
            return new BoundsSteps(world, shard, clients);
        }

        NodeSteps nodes() {
            return new NodeSteps(world, clients);
        }
    }

    private ScenarioInterpreter() {}

    /// Runs a transcript from the beginning. An invalid command puts its error message into the
    /// transcript.
    public static Scenario play(String text) {
        List<TranscriptStep> steps = new ArrayList<>();
        ScenarioInterpreter stage = new ScenarioInterpreter();
        for (TranscriptStep step : TranscriptStep.parse(text)) {
            List<String> said = new ArrayList<>();
            for (String command : step.commands()) said.addAll(stage.execute(command));
            steps.add(step.withOutput(String.join("\n", said)));
        }
        return new Scenario(text, TranscriptStep.print(steps));
    }

    /// A command and its output.
    public record CommandOutput(String command, List<String> lines) {
        public CommandOutput {
            lines = List.copyOf(lines);
        }
    }

    /// Runs commands one by one.
    public static List<CommandOutput> run(List<String> commands) {
        ScenarioInterpreter stage = new ScenarioInterpreter();
        return commands.stream()
                .map(command -> new CommandOutput(command, stage.execute(command)))
                .toList();
    }

    private RunningCluster cluster() {
        if (cluster == null)
            throw new IllegalArgumentException("there is no cluster yet; start with 'cluster N'");
        return cluster;
    }

    /// Runs a command and returns its output.
    private List<String> execute(String command) {
        List<String> said = new ArrayList<>();
        try {
            said.addAll(dispatch(command));
        } catch (IllegalArgumentException e) {
            said.add("error: " + e.getMessage());
        }
        if (cluster != null) cluster.world.violation().ifPresent(b -> said.add("VIOLATED: " + b));
        return said;
    }

    private List<String> dispatch(String command) {
        CommandArguments words = new CommandArguments(command);
        String verb = words.next("a verb");
        return switch (verb) {
            case "cluster" -> createCluster(words);
            case "put", "delete", "cas", "get" -> List.of(cluster().clients.request(verb, words));
            case "judge" -> cluster().clients.checkLevel(words);
            case "median" -> List.of(cluster().clients.medianLatency(words));
            case "await" -> List.of(cluster().clients.await(words.next("a name")));
            case "elect" -> List.of(cluster().admin.elect(words.next("a node")));
            case "transfer" ->
                    List.of(
                            ScenarioRequest.formatOutcome(
                                    cluster().admin.transfer(words.next("a node"))));
            case "add-member" -> List.of(cluster().admin.addMember(words.next("a node")));
            case "add-learner" -> List.of(cluster().admin.addLearner(words.next("a node")));
            case "remove-member" -> List.of(cluster().admin.remove(words.next("a node")));
            case "replace-member" ->
                    List.of(cluster().admin.replace(words.next("a node"), words.next("a node")));
            case "split" -> cluster().bounds().split(words.next("a key"));
            case "merge" -> cluster().bounds().merge();
            case "shards" -> cluster().bounds().shards();
            case "leader" -> List.of(cluster().shard.leadership());
            case "members" -> cluster().shard.members();
            case "status" -> cluster().shard.status();
            case "agree" -> List.of(cluster().shard.awaitAgreement());
            case "join" -> List.of(cluster().nodes().join(words));
            case "create-table" -> List.of(cluster().nodes().createTable(words));
            case "remove-node" -> List.of(cluster().nodes().removeNode(words));
            case "system-group" -> List.of(cluster().nodes().systemGroup());
            default -> dispatchSilent(verb, words);
        };
    }

    /// The commands without output.
    private List<String> dispatchSilent(String verb, CommandArguments words) {
        switch (verb) {
            case "begin" -> cluster().clients.startInBackground(words);
            case "partition" -> cluster().world.partition(words.groups());
            case "one-way" -> cluster().world.oneWay(words.groups());
            case "load" -> cluster().clients.load(words);
            case "slow" ->
                    cluster().world.slow(words.next("a node"), words.next("a node"), words.nanos());
            case "heal" -> cluster().world.heal();
            case "apart" -> cluster().world.addNodeDelay(words.nanos());
            case "skew" ->
                    cluster()
                            .world
                            .setClockOffset(
                                    words.next("a session"),
                                    Long.parseLong(words.next("milliseconds")));
            case "pass" -> cluster().world.pass(words.nanos());
            case "crash" -> cluster().world.crash(words.next("a node"));
            case "restart" -> cluster().world.node(words.next("a node")).start();
            case "pause" -> cluster().world.node(words.next("a node")).pause(0, words.nanos());
            case "slow-disk" ->
                    cluster()
                            .world
                            .node(words.next("a node"))
                            .setDiskSlowdown(Math.max(1, Integer.parseInt(words.next("a factor"))));
            case "drift" ->
                    cluster()
                            .world
                            .node(words.next("a node"))
                            .setClockDrift(Long.parseLong(words.next("millionths")));
            default -> throw new IllegalArgumentException("unknown command '" + verb + "'");
        }
        return List.of();
    }

    private List<String> createCluster(CommandArguments words) {
        int nodes = Integer.parseInt(words.next("a number of nodes"));
        TablePolicy policy = words.policy(Protocols.REGISTRY, nodes);
        RunningCluster founded =
                RunningCluster.of(ScenarioWorld.create(nodes, words, new TableSpec("kv", policy)));
        cluster = founded;
        words.option("without").ifPresent(founded.world::crashAfterBootstrap);
        if (new TableSpec("kv", policy).needsNewVersion()) founded.world.awaitNewestVersion();
        NodeOutcome made =
                founded.clients.await(
                        "",
                        new TableId(1),
                        ShardId.NONE,
                        Consistency.LINEARIZABLE,
                        new AdminOperation.CreateTable("kv", policy),
                        Duration.ofSeconds(30));
        boolean serves = founded.shard.awaitAvailable(policy);
        return List.of(
                made instanceof Outcome.Done && serves
                        ? founded.world.size() + ", table kv on " + founded.shard.memberNodes()
                        : "no table: " + ScenarioRequest.formatOutcome(made));
    }
}
