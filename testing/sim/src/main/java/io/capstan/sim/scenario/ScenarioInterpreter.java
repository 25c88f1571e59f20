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
/// | command | what it does |
/// | --- | --- |
/// | `cluster N [seed= leases= retained= chunk= founders= without=nX] [POLICY]` | creates N nodes and the table with these policy options; nX crashes before the table is created |
/// | `put K V`, `delete K`, `cas K OLD NEW`, `get K [LEVEL]` | sends a request; `at nX`: to that node; `for T`: with this timeout; `as S`: in this session, which remembers what it saw at other nodes; `from R`: with this number of replicas; `who`: shows which nodes answered |
/// | `judge LEVEL` | checks whether all results so far satisfy the level |
/// | `median N get K LEVEL as S at nX` | shows the median latency of N reads, each after a write of the same session |
/// | `begin NAME put …`, `await NAME` | sends a request without waiting; waits for its result |
/// | `partition {…} \| {…}`, `one-way {…} {…}`, `heal` | cuts nodes (and `client`) off from each other; ends all network faults |
/// | `load T LEVEL`, `slow nX nY T` | runs a [ScenarioLoad]; delays one link in both directions until `heal` |
/// | `apart T`, `skew S T` | adds a delay between all nodes; sets the clock offset of a session before its first request |
/// | `pass T`, `crash nX`, `restart nX`, `pause nX T`, `drift nX PPM` | lets time pass; crashes, restarts or pauses a node, or lets its clock drift |
/// | `elect nX`, `transfer nX` | transfers leadership to a node, with or without waiting until it leads |
/// | `add-member nX`, `add-learner nX`, `remove-member nX`, `replace-member nX nY` | changes the members |
/// | `join nX [through nY]`, `remove-node nX`, `create-table NAME [POLICY]`, `system-group` | starts one of the nodes that are no founders; starts to remove a node; creates another table; shows the members of the system group |
/// | `split KEY`, `merge`, `shards` | splits the table at the key; merges its first two shards; shows its shards. The cluster needs `version=newest` |
/// | `leader`, `members`, `status`, `agree` | shows the leader, the members, the state of each replica, and whether all replicas have applied everything |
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
