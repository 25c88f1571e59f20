package io.capstan.sim.gateway;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.InsecureClient;
import io.capstan.serving.access.InsecureUsers;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.http.Header;
import io.capstan.serving.node.GatewayHost;
import io.capstan.serving.node.PortAccess;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs one kind of gateway on every node of a world. A gateway starts with its node's process, and
/// dies with it, together with all its state and connections. Clients reach every node, whatever
/// the partitions between nodes.
public final class GatewayNodes {
    static final Header GRPC = new Header("content-type", "application/grpc");
    private static final long WATCH_INTERVAL_NANOS = 20_000_000;
    private static final int PORT = 9000;

    /// The gateway of one process.
    private static final class Instance {
        final SimulatedLoop loop;
        final GatewayNode node;
        final RemoteClient client;
        final Set<Link> links = new LinkedHashSet<>();
        @Nullable Gateway gateway;

        Instance(SimulatedLoop loop, GatewayNode node, String address) {
            this.loop = loop;
            this.node = node;
            client = new InsecureClient(loop, "127.0.0.1", 0, address);
        }
    }

    /// A node has one gateway of a kind, however many groups of clients use it.
    private static final class Running {
        final SortedMap<GatewayKind, SortedMap<Integer, Instance>> byKind = new TreeMap<>();
    }

    private final World world;
    private final GatewayKind kind;
    private final Function<GatewayNode, Gateway> factory;
    private final Randomness random;
    private final Consumer<Throwable> defects;
    private final SortedMap<Integer, Instance> instances;
    private boolean isClosed;

    /// The first node must have started. `defects` gets what the gateways throw or report.
    public GatewayNodes(
            World world,
            GatewayKind kind,
            Function<GatewayNode, Gateway> factory,
            Randomness random,
            Consumer<Throwable> defects) {
        this.world = world;
        this.kind = kind;
        this.factory = factory;
        this.random = random;
        this.defects = defects;
        instances =
                world.shared(Running.class, Running::new)
                        .byKind
                        .computeIfAbsent(kind, _ -> new TreeMap<>());
        watch();
    }

    private void watch() {
        if (isClosed) return;
        for (SimNode node : world.nodes()) {
            Instance instance = instances.get(node.place());
            if (instance != null && instance.loop.isAlive()) continue;
            if (instance != null) List.copyOf(instance.links).forEach(Link::cut);
            if (node.isUp() && node.hasServed()) start(node);
        }
        world.scheduler().at(world.now() + WATCH_INTERVAL_NANOS, this::watch);
    }

    private void start(SimNode node) {
        var loop = new SimulatedLoop(world, node, new Randomness(random.nextLong()), defects);
        var host =
                new GatewayHost(
                        node.host(), new PortAccess(node.requestPort(), _ -> {}, _ -> {}), loop);
        String address = "127.0.0." + node.place() + ":" + PORT;
        var instance =
                new Instance(
                        loop, host.node(kind, new InsecureUsers(), (_, _, _, _) -> {}), address);
        instances.put(node.place(), instance);
        SortedMap<GatewayKind, String> served = new TreeMap<>();
        served.put(kind, address);
        loop.execute(() ->
                host.start(
                        served,
                        () -> {
                            Gateway gateway = factory.apply(instance.node);
                            gateway.start();
                            instance.gateway = gateway;
                        }));
    }

    /// The places whose gateways take requests now.
    public List<Integer> serving() {
        return instances.keySet().stream().filter(place -> gateway(place).isPresent()).toList();
    }

    /// Empty while the node is down or starts.
    public Optional<Gateway> gateway(int place) {
        return Optional.ofNullable(instances.get(place))
                .filter(it -> it.loop.isAlive())
                .map(it -> it.gateway);
    }

    /// What the latest gateway in this place has got from its node.
    public GatewayNode node(int place) {
        return instance(place).node;
    }

    /// Begins a request; its body and its end must follow. It breaks if the gateway does not serve.
    public HttpCall http(int place, String method, String target, List<Header> headers) {
        Instance instance = instance(place);
        return new HttpCall(
                link(instance),
                instance.client,
                method,
                target,
                headers,
                exchange -> {
                    if (instance.gateway instanceof Gateway.OverHttp gateway)
                        gateway.handle(exchange);
                    else exchange.abort();
                });
    }

    public HttpCall post(int place, String target, List<Header> headers, Bytes body) {
        return http(place, "POST", target, headers).send(body).endRequest();
    }

    /// Begins a gRPC call, such as `/etcdserverpb.KV/Range`.
    public HttpCall grpc(int place, String method, List<Header> metadata) {
        return http(
                place, "POST", method, Stream.concat(Stream.of(GRPC), metadata.stream()).toList());
    }

    /// The connection closes if the gateway does not serve.
    public TcpClient connect(int place) {
        Instance instance = instance(place);
        return new TcpClient(
                link(instance),
                connection -> {
                    if (instance.gateway instanceof Gateway.OverTcp gateway)
                        connection.start(gateway.open(connection, instance.client));
                    else connection.close();
                });
    }

    /// Breaks one connection, if there is any.
    public void cutOne() {
        List<Link> open =
                instances.values().stream().flatMap(instance -> instance.links.stream()).toList();
        if (!open.isEmpty()) random.pick(open).cut();
    }

    /// No further gateway starts.
    public void close() {
        isClosed = true;
    }

    private Link link(Instance instance) {
        return new Link(world, instance.loop, random, instance.links);
    }

    private Instance instance(int place) {
        return Objects.requireNonNull(
                instances.get(place), "no gateway has started in this place yet");
    }
}
