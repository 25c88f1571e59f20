package io.capstan.verify.live;

import io.capstan.client.FinishedRequest;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.request.NodeOutcome;
import io.capstan.recording.scenario.CommandArguments;
import io.capstan.recording.scenario.ScenarioLoad;
import io.capstan.recording.scenario.ScenarioRequest;
import io.capstan.verify.plan.LinkDirection;
import io.capstan.verify.plan.LinkFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs the commands of a scenario on live nodes, with the table `kv` of one shard. Clients also
/// reach the nodes through proxies, so that they can be cut off.
final class LiveScenarioRunner implements AutoCloseable {
    private static final String TABLE = "kv";
    private static final Duration CATCH_UP = Duration.ofSeconds(20);
    private static final long LOOK_MILLIS = 100;
    private static final int ELECTIONS = 20;
    private static final long ELECTION_MILLIS = 6_000;

    private final ProtocolRegistry protocols;
    private final NodeCommandLine launch;
    private final Path folder;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Map<String, CapstanClient> sessions = new TreeMap<>();
    private final Map<String, CompletableFuture<FinishedRequest>> begun = new TreeMap<>();
    private final LiveOperationLog operations = new LiveOperationLog();
    private @Nullable RunningCluster play;

    private record RunningCluster(LiveCluster cluster, TableId table, ScenarioLoad load) {}

    LiveScenarioRunner(ProtocolRegistry protocols, NodeCommandLine launch, Path folder) {
        this.protocols = protocols;
        this.launch = launch;
        this.folder = folder;
    }

    private RunningCluster play() {
        if (play == null)
            throw new IllegalArgumentException("no cluster yet; begin with the command 'cluster'");
        return play;
    }

    private LiveCluster cluster() {
        return play().cluster;
    }

    /// Runs a command and returns its output.
    List<String> perform(String command) throws InterruptedException {
        operations.pass(0);
        CommandArguments words = new CommandArguments(command);
        String verb = words.next("a verb");
        return switch (verb) {
            case "cluster" -> List.of(createCluster(words));
            case "put", "delete", "cas", "get" ->
                    List.of(answer(submit(ScenarioRequest.of(verb, words))));
            case "await" -> List.of(answer(begunAs(words.next("a name"))));
            case "elect" -> List.of(elect(words.next("a node")));
            case "judge" -> operations.judge(CommandArguments.level(words.next("a level")));
            case "leader" -> List.of(leadership());
            case "agree" -> List.of(awaitCaughtUp());
            default -> runAction(verb, words);
        };
    }

    private List<String> runAction(String verb, CommandArguments words)
            throws InterruptedException {
        switch (verb) {
            case "begin" -> {
                String name = words.next("a name");
                begun.put(name, submit(ScenarioRequest.of(words.next("a verb"), words)));
            }
            case "partition" -> partition(words.groups());
            case "one-way" -> oneWay(words.groups());
            case "slow" ->
                    slow(number(words.next("a node")), number(words.next("a node")), words.nanos());
            case "load" -> play().load.run(words, operations::pass);
            case "heal" -> cluster().proxies().healAll();
            case "pass" -> pass(words.nanos() / 1_000_000);
            case "crash" -> cluster().node(number(words.next("a node"))).kill();
            case "restart" -> restart(number(words.next("a node")));
            case "pause" -> pauseFor(number(words.next("a node")), words.nanos());
            default -> throw new IllegalArgumentException("no verb '" + verb + "'");
        }
        return List.of();
    }

    private String createCluster(CommandArguments words) throws InterruptedException {
        int nodes = Integer.parseInt(words.next("a number of nodes"));
        TablePolicy policy = words.policy(protocols, nodes);
        int replicas = policy.replicas();
        if (replicas < nodes)
            throw new IllegalArgumentException(
                    "which "
                            + replicas
                            + " of "
                            + nodes
                            + " live nodes will hold the table is not known in advance; use"
                            + " replicas="
                            + nodes);
        LiveCluster cluster = new LiveCluster(launch, folder, nodes, true);
        ScenarioLoad load =
                new ScenarioLoad(
                        nodes,
                        (process, request, then) -> {
                            var _ = submit(process, request, then);
                        });
        play = new RunningCluster(cluster, new TableId(0), load);
        cluster.startAll();
        play = new RunningCluster(cluster, VerifyRun.table(cluster, TABLE, policy), load);
        return nodes
                + " nodes, table kv on "
                + IntStream.rangeClosed(1, nodes)
                        .mapToObj(n -> "n" + n)
                        .collect(Collectors.joining(" "));
    }

    /// The number in a node's name; 0 for `client`.
    private int number(String name) {
        if (name.equals("client")) return ProxyMesh.CLIENTS;
        for (int n = 1; n <= cluster().size(); n++) if (name.equals("n" + n)) return n;
        throw new IllegalArgumentException("no node '" + name + "'");
    }

    // Requests

    private CompletableFuture<FinishedRequest> submit(ScenarioRequest request) {
        return submit(request.process(), request, _ -> {});
    }

    private CompletableFuture<FinishedRequest> submit(
            String process, ScenarioRequest request, Consumer<NodeOutcome> then) {
        if (!request.session().isEmpty())
            throw new IllegalArgumentException(
                    "only the simulator supports sessions that change nodes");
        CapstanClient client = session(request.node(), request.timeout());
        return operations.record(
                process,
                request,
                () ->
                        client.send(
                                play().table,
                                request.level(),
                                request.replies(),
                                request.operation()),
                then);
    }

    private CapstanClient session(String at, Duration patience) {
        return sessions.computeIfAbsent(
                at + " " + patience,
                _ ->
                        CapstanClient.builder()
                                .contacts(contacts(at))
                                .direct(false)
                                .deadline(patience)
                                .build());
    }

    private List<Address> contacts(String at) {
        List<Address> contacts = new ArrayList<>();
        for (int n = 1; n <= cluster().size(); n++)
            if (at.isEmpty() || at.equals("n" + n))
                contacts.add(
                        new Address("127.0.0.1", cluster().proxies().port(ProxyMesh.CLIENTS, n)));
        if (contacts.isEmpty()) throw new IllegalArgumentException("no node '" + at + "'");
        return contacts;
    }

    private CompletableFuture<FinishedRequest> begunAs(String name) {
        CompletableFuture<FinishedRequest> promise = begun.get(name);
        if (promise == null) throw new IllegalArgumentException("no request was begun as " + name);
        return promise;
    }

    private static String answer(CompletableFuture<FinishedRequest> promise) {
        NodeOutcome outcome = promise.join().outcome();
        return ScenarioRequest.formatOutcome(outcome);
    }

    // Faults

    private void partition(List<List<String>> groups) {
        for (List<String> one : groups)
            for (List<String> other : groups) if (!one.equals(other)) cut(one, other);
    }

    private void oneWay(List<List<String>> groups) {
        if (groups.size() != 2) throw new IllegalArgumentException("one-way takes two groups");
        cut(groups.getFirst(), groups.getLast());
    }

    private void cut(List<String> from, List<String> to) {
        List<LinkDirection> cuts = new ArrayList<>();
        for (String a : from) for (String b : to) cuts.add(new LinkDirection(number(a), number(b)));
        cluster().proxies().set(cuts, new LinkFault.Stall());
    }

    private void slow(int one, int other, long nanos) {
        List<LinkDirection> both =
                List.of(new LinkDirection(one, other), new LinkDirection(other, one));
        cluster().proxies().set(both, new LinkFault.Delay(Math.toIntExact(nanos / 1_000_000)));
    }

    private void pass(long millis) throws InterruptedException {
        operations.pass(millis * 1_000_000);
    }

    private void restart(int node) throws InterruptedException {
        cluster().start(node, NodeClocks.ACCURATE);
        cluster().node(node).awaitReady();
    }

    private void pauseFor(int node, long nanos) {
        NodeProcess process = cluster().node(node);
        process.pause();
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        var _ = ended.await(nanos, TimeUnit.NANOSECONDS);
                        process.resume();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    // Leadership

    private OptionalInt leader() throws InterruptedException {
        return cluster().leaderOf(play().table.value());
    }

    private String leadership() throws InterruptedException {
        OptionalInt leader = leader();
        return leader.isPresent() ? "n" + leader.getAsInt() + " leads" : "nobody leads";
    }

    /// Pauses each other leader until the wanted node leads, because there is no direct way to
    /// control an election.
    private String elect(String name) throws InterruptedException {
        int wanted = number(name);
        for (int tries = 0; tries < ELECTIONS; tries++) {
            OptionalInt leader = awaitLeader(0);
            if (leader.isEmpty()) continue;
            if (leader.getAsInt() == wanted) return name + " leads";
            NodeProcess other = cluster().node(leader.getAsInt());
            other.pause();
            var _ = awaitLeader(leader.getAsInt());
            other.resume();
        }
        return name + " does not lead";
    }

    /// The leader, if it is not `not`; empty if there is none for a long time.
    private OptionalInt awaitLeader(int not) throws InterruptedException {
        for (long waited = 0; waited < ELECTION_MILLIS; waited += LOOK_MILLIS) {
            OptionalInt leader = leader();
            if (leader.isPresent() && leader.getAsInt() != not) return leader;
            pass(LOOK_MILLIS);
        }
        return OptionalInt.empty();
    }

    private String awaitCaughtUp() throws InterruptedException {
        long until = System.nanoTime() + CATCH_UP.toNanos();
        while (System.nanoTime() < until) {
            if (allHaveAppliedAll()) return "all hold the same";
            pass(LOOK_MILLIS);
        }
        return "not all have caught up";
    }

    private boolean allHaveAppliedAll() throws InterruptedException {
        List<NodeStatusReader.ReplicaStatus> all = new ArrayList<>();
        for (int n = 1; n <= cluster().size(); n++) {
            Optional<List<NodeStatusReader.ReplicaStatus>> replicas = cluster().replicas(n);
            if (cluster().node(n).isAlive() && replicas.isEmpty()) return false;
            replicas.orElse(List.of()).stream()
                    .filter(r -> r.table() == play().table.value())
                    .forEach(all::add);
        }
        long commit =
                all.stream().mapToLong(NodeStatusReader.ReplicaStatus::commit).max().orElse(-1);
        return !all.isEmpty() && all.stream().allMatch(r -> r.applied() == commit);
    }

    @Override
    public void close() {
        ended.countDown();
        sessions.values().forEach(CapstanClient::close);
        if (play != null) play.cluster.close();
    }
}
