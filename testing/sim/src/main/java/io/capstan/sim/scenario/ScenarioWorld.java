package io.capstan.sim.scenario;

import io.capstan.client.ClientOptions;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.recording.scenario.CommandArguments;
import io.capstan.recording.scenario.ScenarioRequest;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.network.LinkProfile;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.sim.world.WorldOptions;
import io.capstan.storage.log.LogOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The world of a scenario: its nodes `n1`, `n2`, …, one client per node that uses only that node,
/// one client that uses all nodes, and the faults.
///
/// Places: 1 to N for the nodes, then the client that uses all, then the others.
final class ScenarioWorld {
    private static final long BOOTSTRAP_NANOS = 3_000_000_000L;

    /// The most clients that sessions need: one for each pair of session and node.
    private static final int MAX_SESSION_CLIENTS = 32;

    private final World world;
    private final InvariantObserver invariants;
    private final int nodes;
    private final Map<String, SimClient> clients = new TreeMap<>();
    private final Map<String, SessionToken> sessions = new TreeMap<>();
    private final Map<String, Long> clockOffsets = new TreeMap<>();

    private ScenarioWorld(World world, InvariantObserver invariants, int nodes) {
        this.world = world;
        this.invariants = invariants;
        this.nodes = nodes;
    }

    /// Creates a world with this many nodes; the arguments may set some of its options.
    static ScenarioWorld create(int nodes, CommandArguments words, TableSpec table) {
        WorldOptions options =
                new WorldOptions(
                        words.number("seed", 1),
                        nodes,
                        nodes + 2 + MAX_SESSION_CLIENTS,
                        LinkProfile.RELIABLE,
                        replication(words),
                        words.number("flush", 1 << 20),
                        Duration.ofMillis(1_500),
                        new LogOptions(1 << 20, 8, 16_384, 1 << 20, 1 << 20, 16L << 20),
                        250);
        InvariantObserver witness = new InvariantObserver();
        int founders = Math.clamp(words.number("founders", nodes), 1, nodes);
        World world = new World(options, witness, founders);
        witness.useTime(world.scheduler());
        if (table.has(Trait.LOSSY_FAILOVER)) witness.allowLostEntries();
        if (words.option("version").filter("newest"::equals).isPresent() || table.needsNewVersion())
            world.useNewestVersion();
        ScenarioWorld setting = new ScenarioWorld(world, witness, nodes);
        for (int place = 1; place <= founders; place++) world.startNode(place, "n" + place);
        for (int place = 0; place <= nodes; place++) setting.addClient(place);
        return setting;
    }

    private static ReplicationOptions replication(CommandArguments words) {
        ReplicationOptions usual = ReplicationOptions.DEFAULT;
        return new ReplicationOptions(
                usual.heartbeatInterval(),
                usual.electionTimeout(),
                usual.maxClockDrift(),
                usual.maxClockErrorMillis(),
                usual.maxAppendEntries(),
                usual.maxAppendBytes(),
                usual.maxInflightAppends(),
                usual.maxInflightBytes(),
                words.number("uncommitted", usual.maxUncommittedEntries()),
                usual.maxUncommittedBytes(),
                usual.maxPendingReads(),
                words.number("retained", usual.retainedEntries()),
                words.number("chunk", usual.snapshotChunkBytes()),
                usual.snapshotsAtOnce(),
                usual.snapshotBytesPerSecond(),
                usual.promotionLag(),
                usual.quiesceAfter(),
                words.option("leases").orElse("on").equals("on"),
                usual.maxCellRowBytes());
    }

    private void addClient(int place) {
        List<NodeId> contacts = new ArrayList<>();
        if (place > 0) contacts.add(new NodeId(place));
        for (int i = 1; place == 0 && i <= nodes; i++) contacts.add(new NodeId(i));
        SimClient client =
                new SimClient(
                        world,
                        nodes + 1 + place,
                        place + 1L,
                        contacts,
                        new Randomness(place),
                        ClientOptions.DEFAULT);
        clients.put(place == 0 ? "" : "n" + place, client);
    }

    World world() {
        return world;
    }

    void awaitNewestVersion() {
        world.runUntil(
                () ->
                        world.nodes().stream()
                                .allMatch(node ->
                                        !node.isUp()
                                                || node.clusterVersion()
                                                        >= Feature.MORE_PROTOCOLS.since()),
                10 * BOOTSTRAP_NANOS);
    }

    /// How many nodes have started, in words.
    String size() {
        int started = world.nodes().size();
        return started == 1 ? "1 node" : started + " nodes";
    }

    /// The violation of an invariant, if any.
    Optional<String> violation() {
        return invariants.violation();
    }

    SimNode node(String name) {
        return world.nodes().stream()
                .filter(n -> n.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no node '" + name + "'"));
    }

    /// The client that uses only this node; for an empty name the one that uses all.
    SimClient clientAt(String node) {
        SimClient client = clients.get(node);
        if (client == null) throw new IllegalArgumentException("no node '" + node + "'");
        return client;
    }

    /// The client for this request. In a session it is one that uses the given node and knows
    /// everything that the session has seen at any node; without a session it is the node's own.
    SimClient client(ScenarioRequest request) {
        if (request.session().isEmpty()) return clientAt(request.node());
        String visit = request.session() + "@" + request.node();
        SimClient client = clients.get(visit);
        if (client == null) client = addSessionClient(visit, request);
        clients.forEach((name, other) -> {
            if (name.startsWith(request.session() + "@"))
                sessions.merge(request.session(), other.sessionToken(), SessionToken::merge);
        });
        client.importSession(sessions.getOrDefault(request.session(), SessionToken.NONE));
        return client;
    }

    private SimClient addSessionClient(String visit, ScenarioRequest request) {
        if (clients.size() > nodes + MAX_SESSION_CLIENTS)
            throw new IllegalArgumentException("too many sessions at too many nodes");
        SimClient client =
                new SimClient(
                        world,
                        nodes + 1 + clients.size(),
                        clients.size() + 1L,
                        List.of(node(request.node()).id()),
                        new Randomness(clients.size()),
                        ClientOptions.DEFAULT);
        client.setClockOffset(clockOffsets.getOrDefault(request.session(), 0L));
        clients.put(visit, client);
        return client;
    }

    /// Sets the clock offset of a session; must come before its first request.
    void setClockOffset(String session, long millis) {
        clockOffsets.put(session, millis);
    }

    // Faults

    /// Adds a delay between all nodes, from now on.
    void addNodeDelay(long nanos) {
        for (SimNode one : world.nodes())
            for (SimNode other : world.nodes())
                if (one.place() != other.place())
                    world.network().addDelay(one.place(), other.place(), nanos);
    }

    void slow(String one, String other, long nanos) {
        world.network().delayUntilHealed(node(one).place(), node(other).place(), nanos);
        world.network().delayUntilHealed(node(other).place(), node(one).place(), nanos);
    }

    void partition(List<List<String>> groups) {
        for (int one = 0; one < groups.size(); one++) {
            for (int other = 0; other < groups.size(); other++) {
                if (one != other) cutLinks(places(groups.get(one)), places(groups.get(other)));
            }
        }
    }

    void oneWay(List<List<String>> groups) {
        if (groups.size() != 2) throw new IllegalArgumentException("one-way takes two groups");
        cutLinks(places(groups.get(0)), places(groups.get(1)));
    }

    private void cutLinks(List<Integer> from, List<Integer> to) {
        from.forEach(a -> to.forEach(b -> world.network().cut(a, b, FaultKind.PARTITION)));
    }

    private List<Integer> places(List<String> names) {
        List<Integer> places = new ArrayList<>();
        for (String name : names) {
            if (name.equals("client")) {
                for (int i = 0; i <= nodes; i++) places.add(nodes + 1 + i);
            } else {
                places.add(node(name).place());
            }
        }
        return places;
    }

    void heal() {
        world.network().heal();
    }

    void pass(long nanos) {
        world.runFor(nanos);
    }

    void crash(String name) {
        node(name).crash(FaultKind.CRASH, 0, Long.MAX_VALUE);
    }

    /// Crashes a node after the cluster has been bootstrapped, but before there is any table.
    void crashAfterBootstrap(String name) {
        pass(BOOTSTRAP_NANOS);
        crash(name);
    }
}
