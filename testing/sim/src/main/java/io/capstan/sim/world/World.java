package io.capstan.sim.world;

import io.capstan.core.Invariant;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Locality;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.Loops;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.membership.liveness.LivenessOptions;
import io.capstan.node.host.HostOptions;
import io.capstan.node.identity.InitialCluster;
import io.capstan.node.version.ProgramVersions;
import io.capstan.sim.clock.VirtualTime;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultCounts;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.network.FrameInFlight;
import io.capstan.sim.network.NetworkFaults;
import io.capstan.sim.network.SimNetwork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One simulated world: virtual time, a network, nodes in the places 1 to n, and clients in the
/// places after them.
///
/// Everything runs on the caller's thread, in [#step] and similar methods. The same seed and the
/// same calls give the same events.
///
/// If a node is paused in the middle of a turn, its port call runs the rest of the world in a
/// nested loop and then returns. So the turn really ends after events that happened later.
public final class World {
    /// The maximum depth of nested loops; beyond it a node is paused between two turns instead.
    private static final int MAX_DEPTH = 6;

    /// Enough for a few dozen rows: so few that rows are evicted and loaded again all the time.
    private static final long ROW_CACHE_BYTES = 8 << 10;

    private static final String ADDRESS_PREFIX = "place-";

    private final Scheduler scheduler = new Scheduler();
    private final WorldOptions options;
    private final Randomness random;
    private final FaultCounts faultCounts = new FaultCounts();
    private final WorldObserver observer;
    private final SimNetwork network;
    private final NetworkFaults networkFaults;
    private InitialCluster initialCluster;
    private final Map<Class<?>, Object> shared = new LinkedHashMap<>();
    private final @Nullable SimNode[] nodes;
    private final List<NodeDevices> devices = new ArrayList<>();
    private final @Nullable Endpoint[] endpoints;
    private BooleanSupplier clientsWaiting = () -> true;
    private ProgramVersions program = ProgramVersions.WITHOUT_RAISING;
    private IntFunction<Locality> localityOfPlace = _ -> Locality.NONE;
    private RowProgramRunner rowPrograms = RowProgramRunner.NONE;
    private ShardPrograms shardPrograms = ShardPrograms.BUILT_IN;
    private LivenessOptions liveness = LivenessOptions.DEFAULT;
    private boolean clientsFollowPlaces;
    private boolean variesLoops;
    private int nestingDepth;
    private int generation;

    public World(WorldOptions options, WorldObserver observer) {
        this(options, observer, options.nodes());
    }

    /// Only the nodes in the first places are `founders`.
    public World(WorldOptions options, WorldObserver observer, int founders) {
        this.options = options;
        this.observer = observer;
        this.random = new Randomness(options.seed()).stream("world");
        int places = options.nodes() + options.clientPlaces();
        this.nodes = new SimNode[options.nodes() + 1];
        this.endpoints = new Endpoint[places + 1];
        this.network =
                new SimNetwork(
                        scheduler,
                        options.linkProfile(),
                        random.stream("network"),
                        places,
                        faultCounts,
                        this::scheduleFrame);
        this.networkFaults = new NetworkFaults(network, scheduler, options.nodes(), places);
        this.initialCluster = initialCluster(founders);
    }

    private static InitialCluster initialCluster(int nodes) {
        List<NodeEntry> founders = new ArrayList<>();
        for (int place = 1; place <= nodes; place++)
            founders.add(new NodeEntry(new NodeId(place), "n" + place, ADDRESS_PREFIX + place));
        return new InitialCluster(new ClusterId(1), founders);
    }

    /// The next nodes found another cluster. All present ones must have been wiped.
    public void beginNewCluster() {
        initialCluster =
                new InitialCluster(
                        new ClusterId(initialCluster.id().value() + 1), initialCluster.founders());
    }

    /// What clients know the nodes by, one for each place.
    public List<NodeId> contacts() {
        return IntStream.rangeClosed(1, options.nodes()).mapToObj(NodeId::new).toList();
    }

    /// The one object of this type that all parts of a run share.
    public <T> T shared(Class<T> type, Supplier<T> first) {
        return type.cast(shared.computeIfAbsent(type, _ -> first.get()));
    }

    static int placeOf(String address) {
        return Integer.parseInt(address.substring(ADDRESS_PREFIX.length()));
    }

    /// The cluster will run at the newest cluster version instead of the first. Call it before
    /// nodes start.
    public void useNewestVersion() {
        program = ProgramVersions.OF_THIS_PROGRAM;
    }

    /// Call it before nodes start.
    public void setLocalities(IntFunction<Locality> ofPlace) {
        localityOfPlace = ofPlace;
    }

    /// Call it before nodes start.
    public void setLiveness(LivenessOptions chosen) {
        liveness = chosen;
    }

    /// The nodes run the programs of scans with this from now on.
    public void runRowProgramsWith(RowProgramRunner runner) {
        rowPrograms = runner;
    }

    /// Call it before nodes start.
    public void runShardProgramsWith(ShardPrograms programs) {
        shardPrograms = programs;
    }

    /// From now on each start of a node draws its number of loops, from one to four.
    public void varyLoops() {
        variesLoops = true;
    }

    Loops drawLoops(Randomness ofStart) {
        return variesLoops
                ? new SimLoops(1 + ofStart.below(SimLoops.MAX), ofStart, observer)
                : Loops.ONE;
    }

    public ShardPrograms shardPrograms() {
        return shardPrograms;
    }

    RowProgramRunner rowPrograms() {
        return rowPrograms;
    }

    ProgramVersions program() {
        return program;
    }

    /// Starts a new node with an empty disk in this place. It is a founding member if the initial
    /// cluster contains its name; otherwise it joins.
    public SimNode startNode(int place, String name) {
        return startNode(place, name, List.of());
    }

    /// The same, with the addresses of these nodes in its join list.
    public SimNode startNode(int place, String name, List<SimNode> contacts) {
        HostOptions of =
                new HostOptions(
                        name,
                        ADDRESS_PREFIX + place,
                        "",
                        options.replication(),
                        options.diskStallAfter(),
                        options.flushAfterBytes(),
                        ROW_CACHE_BYTES,
                        Long.MAX_VALUE,
                        liveness,
                        options.log(),
                        Optional.empty(),
                        localityOfPlace.apply(place));
        Randomness own = random.stream("node" + place).stream(name);
        SimNode node =
                new SimNode(this, place, of, new NodeDevices(scheduler, own.stream("body")), own);
        node.joinThrough(contacts.stream().map(each -> ADDRESS_PREFIX + each.place()).toList());
        nodes[place] = node;
        devices.add(node.devices());
        endpoints[place] = node;
        initialCluster.founder(name).ifPresent(founder -> network.register(founder.id(), place));
        node.start();
        return node;
    }

    /// Puts a client into this place.
    public void addClient(int place, NodeId endpoint, Endpoint client) {
        Invariant.check(place > options.nodes(), "a client in place %s of nodes", place);
        endpoints[place] = client;
        network.register(endpoint, place);
    }

    /// From now on a client's contact, the id of a founder, stands for its place, as an address
    /// would: it reaches whichever node is there.
    public void letClientsFollowPlaces() {
        clientsFollowPlaces = true;
    }

    /// The node that a client reaches under this contact.
    public NodeId nodeAt(NodeId contact) {
        SimNode node = clientsFollowPlaces ? nodes[(int) contact.value()] : null;
        return node == null ? contact : node.id();
    }

    /// The contact under which clients know this node.
    public NodeId contactOf(NodeId node) {
        if (!clientsFollowPlaces) return node;
        return nodeOf(node).map(found -> new NodeId(found.place())).orElse(node);
    }

    public SimNode node(int place) {
        return Objects.requireNonNull(nodes[place], "there is no node in this place");
    }

    /// All nodes, ordered by place.
    public List<SimNode> nodes() {
        List<SimNode> all = new ArrayList<>();
        for (SimNode node : nodes) {
            if (node != null) all.add(node);
        }
        return all;
    }

    /// The node with this id, in whichever place.
    public Optional<SimNode> nodeOf(NodeId id) {
        for (SimNode node : nodes) {
            if (node != null && node.id().equals(id)) return Optional.of(node);
        }
        return Optional.empty();
    }

    private void scheduleFrame(long at, FrameInFlight inFlightFrame) {
        scheduler.at(
                at,
                () -> {
                    boolean heard = network.completeDelivery(inFlightFrame);
                    int toPlace = inFlightFrame.toPlace();
                    Endpoint receiver = endpoints[toPlace];
                    if (receiver == null || !heard) return;
                    NodeId from = inFlightFrame.from();
                    observer.delivered(
                            inFlightFrame.fromPlace(), toPlace, from, inFlightFrame.frame());
                    receiver.received(from, inFlightFrame.frame());
                });
    }

    /// Begins a network fault. The caller runs the result to end it, which does nothing after
    /// [#heal].
    public Runnable beginOnNetwork(Fault fault) {
        Runnable end = networkFaults.begin(fault);
        int newProcess = generation;
        return () -> {
            if (newProcess == generation) end.run();
        };
    }

    /// Ends all faults of network, disks and clocks, and starts every node that is down.
    public void heal() {
        generation++;
        network.heal();
        for (SimNode node : nodes()) {
            node.clearFaults();
            node.start();
        }
        logEvent(0, "all faults end");
    }

    /// The number of calls of [#heal]. A fault that began under an earlier number has already
    /// ended.
    public int generation() {
        return generation;
    }

    /// Sets how to find out whether any client waits for a response.
    public void setClientsWaiting(BooleanSupplier waiting) {
        this.clientsWaiting = waiting;
    }

    boolean isBusy() {
        return clientsWaiting.getAsBoolean();
    }

    boolean isNestedTooDeep() {
        return nestingDepth >= MAX_DEPTH;
    }

    void runNested(long nanos) {
        nestingDepth++;
        try {
            scheduler.runUntil(now() + nanos);
        } finally {
            nestingDepth--;
        }
    }

    public void logEvent(int place, String what) {
        observer.eventOccurred(place, what);
    }

    /// Runs the next event; returns false if there is none.
    public boolean step() {
        return scheduler.step();
    }

    /// Lets this much time pass.
    public void runFor(long nanos) {
        scheduler.runUntil(now() + nanos);
    }

    /// Runs events until `done`, or until this much time has passed; returns `done`.
    public boolean runUntil(BooleanSupplier done, long nanos) {
        long end = now() + nanos;
        while (!done.getAsBoolean()) {
            if (scheduler.nextNanos() > end || !scheduler.step()) return done.getAsBoolean();
        }
        return true;
    }

    public long now() {
        return scheduler.nanos();
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    VirtualTime time() {
        return scheduler;
    }

    public SimNetwork network() {
        return network;
    }

    public InitialCluster initialCluster() {
        return initialCluster;
    }

    /// The faults that took effect so far, without those of the devices.
    FaultCounts faultCounts() {
        return faultCounts;
    }

    /// Counts a fault whose effect the world itself cannot notice.
    public void countFault(FaultKind kind) {
        faultCounts.count(kind);
    }

    /// All faults that took effect, including those of the devices of former nodes.
    public FaultCounts allFaultCounts() {
        FaultCounts all = new FaultCounts();
        all.add(faultCounts);
        devices.forEach(body -> body.addFaultCounts(all));
        return all;
    }

    WorldObserver observer() {
        return observer;
    }

    long clockErrorMillis() {
        return options.clockErrorMillis();
    }

    public WorldOptions options() {
        return options;
    }
}
