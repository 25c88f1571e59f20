package io.capstan.server.gateway;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.LocalNode;
import io.capstan.kafka.KafkaGateway;
import io.capstan.kafka.sink.StagingWriter;
import io.capstan.kafka.store.KafkaNode;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.host.Host;
import io.capstan.server.listener.Listener;
import io.capstan.server.listener.NodeLoop;
import io.capstan.server.port.network.EventLoops;
import io.capstan.server.security.Caller;
import io.capstan.server.security.NodeSecurity;
import io.capstan.server.service.NodeService;
import io.capstan.server.telemetry.Telemetry;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.TopicWriter;
import io.capstan.serving.access.InsecureUsers;
import io.capstan.serving.access.Users;
import io.capstan.serving.node.GatewayHost;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// The gateways of one node, each on a port of the listener. A port refuses its clients until the
/// cluster's version has its gateway; it needs no restart then.
public final class NodeGateways implements NodeService {
    /// A new cluster raises its version soon after it has formed. Its nodes wait so long for that.
    private static final Duration START_PATIENCE = Duration.ofSeconds(10);

    private final GatewaySettings settings;
    private final Host host;
    private final LocalNode local;
    private final Optional<NodeSecurity> security;
    private final Telemetry telemetry;
    private final NodeLoop loop;
    private final GatewayHost shared;
    private final SortedMap<GatewayKind, GatewayPort> ports = new ConcurrentSkipListMap<>();
    private final SortedMap<GatewayKind, Listener> listeners = new ConcurrentSkipListMap<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    public NodeGateways(
            GatewaySettings settings,
            Host host,
            LocalNode local,
            Optional<NodeSecurity> security,
            Telemetry telemetry) {
        this.settings = settings;
        this.host = host;
        this.local = local;
        this.security = security;
        this.telemetry = telemetry;
        loop = new NodeLoop(local.loop());
        shared = new GatewayHost(host, SecureUsers.portAs(Caller.INTERNAL, security, local), loop);
    }

    @Override
    public void start(EventLoops loops) {
        settings.addresses()
                .forEach((kind, at) -> {
                    var port =
                            new GatewayPort(
                                    kind,
                                    loop,
                                    security,
                                    settings.writeTimeout(),
                                    shared.backpressure(),
                                    () -> shared.refusal(kind));
                    Listener listener =
                            Listener.open(
                                    settings.listener(at).within(host.memory()),
                                    port,
                                    loops,
                                    telemetry,
                                    security);
                    ports.put(kind, port);
                    listeners.put(kind, listener);
                    telemetry
                            .metrics()
                            .registerConnections(kind.word(), listener, Listener::connections);
                });
        SortedMap<GatewayKind, String> advertised = new TreeMap<>();
        addresses().forEach((kind, at) -> advertised.put(kind, settings.advertised(kind, at)));
        SortedMap<GatewayKind, CompletableFuture<Boolean>> started = new TreeMap<>();
        ports.keySet().forEach(kind -> started.put(kind, new CompletableFuture<>()));
        loop.execute(() -> {
            shared.start(advertised, () -> started.forEach(this::startWhenAllowed));
            started.forEach(this::endWaitIfTooEarly);
        });
        started.values()
                .forEach(its ->
                        its.completeOnTimeout(
                                false, START_PATIENCE.toMillis(), TimeUnit.MILLISECONDS));
        started.values().forEach(CompletableFuture::join);
    }

    private void endWaitIfTooEarly(GatewayKind kind, CompletableFuture<Boolean> started) {
        Catalog catalog = host.knowledge().catalog();
        if (catalog.version() > 0 && catalog.wantedVersion() < kind.feature().since())
            started.complete(false);
    }

    private void startWhenAllowed(GatewayKind kind, CompletableFuture<Boolean> started) {
        endWaitIfTooEarly(kind, started);
        shared.whenAllowed(
                kind,
                () -> {
                    startGateway(kind, Objects.requireNonNull(ports.get(kind)));
                    started.complete(true);
                });
    }

    private void startGateway(GatewayKind kind, GatewayPort port) {
        Users users =
                security.isPresent()
                        ? new SecureUsers(kind, security.get(), local, host.id(), loop)
                        : new InsecureUsers();
        GatewayNode node = shared.node(kind, users, telemetry.metrics().gatewayRequests());
        Gateway gateway = GatewayCode.of(kind).gateway().apply(node, settings);
        if (gateway instanceof KafkaGateway kafka)
            telemetry.metrics().registerConsumerLags(kafka::consumerLags);
        port.start(gateway);
    }

    /// For this node's sinks, whether or not it has Kafka's port. They check their owners' grants
    /// themselves.
    public TopicWriter.Factory topicWriters() {
        GatewayNode node = shared.node(GatewayKind.KAFKA, new InsecureUsers(), (_, _, _, _) -> {});
        return new StagingWriter.Writers(KafkaNode.of(node, settings.kafka()));
    }

    /// Where the gateways listen, once they do.
    public SortedMap<GatewayKind, InetSocketAddress> addresses() {
        SortedMap<GatewayKind, InetSocketAddress> addresses = new TreeMap<>();
        listeners.forEach((kind, listener) -> addresses.put(kind, listener.address()));
        return addresses;
    }

    @Override
    public void setPause(Optional<String> why) {
        listeners.values().forEach(listener -> listener.setPause(why));
    }

    /// Ends streams, gives requests a moment to finish, and closes the ports. Not for the loop.
    @Override
    public void drain() {
        if (isClosed.getAndSet(true)) return;
        listeners.values().forEach(Listener::beginClosing);
        ports.values().forEach(port -> loop.execute(port::stop));
        listeners.values().forEach(Listener::close);
        loop.close();
    }
}
