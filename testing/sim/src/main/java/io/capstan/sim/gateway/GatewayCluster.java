package io.capstan.sim.gateway;

import io.capstan.client.Promise;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.node.actor.HostObserver;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.network.LinkProfile;
import io.capstan.sim.world.World;
import io.capstan.sim.world.WorldObserver;
import io.capstan.sim.world.WorldOptions;
import io.capstan.storage.log.LogOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/// A simulated cluster with a gateway on each node, for tests. Its calls let simulated time pass
/// until they have their answer. Nodes have the places 1, 2 and so on.
public final class GatewayCluster {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final World world;
    private final GatewayNodes gateways;
    private final List<Throwable> defects = new ArrayList<>();
    private final List<String> events = new ArrayList<>();

    /// Returns once all gateways serve. `prepare` may change the world before its nodes start.
    public GatewayCluster(
            int nodes,
            GatewayKind kind,
            Function<GatewayNode, Gateway> factory,
            Consumer<World> prepare) {
        LogOptions log =
                new LogOptions(16 << 20, 16, 16_384, 16 << 20, 1 << 20, 16L << 20, 1L << 20);
        world =
                new World(
                        new WorldOptions(
                                1,
                                nodes,
                                1,
                                LinkProfile.RELIABLE,
                                ReplicationOptions.DEFAULT,
                                16 << 20,
                                Duration.ofSeconds(5),
                                log,
                                250),
                        new Observer());
        world.useNewestVersion();
        prepare.accept(world);
        for (int place = 1; place <= nodes; place++) world.startNode(place, "n" + place);
        gateways = new GatewayNodes(world, kind, factory, new Randomness(1), defects::add);
        runUntil(() ->
                gateways.serving().size() == nodes
                        && gateways.serving().stream()
                                .allMatch(place ->
                                        gateways.node(place).view().nodes().stream()
                                                .allMatch(node -> node.address(kind).isPresent())));
    }

    /// For faults: `world().node(2).crash(...)`.
    public World world() {
        return world;
    }

    /// Cuts the node off from all others.
    public void isolate(int place) {
        for (int other = 1; other <= world.nodes().size(); other++) {
            if (other == place) continue;
            world.network().cut(place, other, FaultKind.PARTITION);
            world.network().cut(other, place, FaultKind.PARTITION);
        }
    }

    /// Returns once the nodes have noticed it.
    public void fillDisks() {
        world.nodes().forEach(node -> node.devices().disk().reportFree(1 << 19));
        runFor(Duration.ofSeconds(2));
    }

    /// What the nodes have logged, and their faults.
    public List<String> events() {
        return List.copyOf(events);
    }

    public GatewayNodes gateways() {
        return gateways;
    }

    /// Lets the call end.
    public HttpCall await(HttpCall call) {
        runUntil(call::isOver);
        return call;
    }

    /// Starts something that has a callback, such as a request of [GatewayNode#cluster], and waits.
    public <T> T await(Consumer<Consumer<T>> start) {
        List<T> result = new ArrayList<>();
        start.accept(result::add);
        runUntil(() -> !result.isEmpty());
        return result.getFirst();
    }

    /// Throws what the promise fails with.
    public <T> T await(Promise<T> promise) {
        return this.<T>await(then -> promise.whenDone(then));
    }

    /// Throws if that takes too long, or a gateway or replica has failed.
    public void runUntil(BooleanSupplier condition) {
        boolean holds =
                world.runUntil(
                        () -> !defects.isEmpty() || condition.getAsBoolean(), PATIENCE.toNanos());
        if (!defects.isEmpty())
            throw new IllegalStateException("a node has failed", defects.removeFirst());
        if (!holds) throw new IllegalStateException("nothing happened for " + PATIENCE);
    }

    public void runFor(Duration time) {
        world.runFor(time.toNanos());
        runUntil(() -> true);
    }

    private final class Observer implements WorldObserver {
        @Override
        public HostObserver hostObserver(int place) {
            return new HostObserver() {
                @Override
                public void actorStopped(ActorAddress address, Throwable cause) {
                    defects.add(cause);
                }
            };
        }

        @Override
        public void delivered(int fromPlace, int toPlace, NodeId from, Bytes frame) {}

        @Override
        public void eventOccurred(int place, String what) {
            events.add(what);
        }
    }
}
