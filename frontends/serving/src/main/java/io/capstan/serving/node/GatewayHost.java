package io.capstan.serving.node;

import io.capstan.client.Requester;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.GatewayAddresses;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.host.Host;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.access.Users;
import io.capstan.serving.cluster.BackgroundJobs;
import io.capstan.serving.cluster.Backpressure;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.cluster.ClusterView;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.serving.session.User;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the gateways of one node share: its view of the cluster, and its sessions. It also keeps
/// the node's [GatewayAddresses] true. Only for the host's thread.
public final class GatewayHost {
    /// Gets what gateways count.
    @FunctionalInterface
    public interface RequestCounter {
        void count(
                GatewayKind kind, String operation, GatewayNode.Ending ending, long elapsedNanos);
    }

    private static final Duration READY_POLL = Duration.ofMillis(50);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final Host host;
    private final Catalog catalog;
    private final GatewayLoop loop;
    private final SortedMap<GatewayKind, String> addresses = new TreeMap<>();
    private final ClusterView view;
    private final Backpressure backpressure;
    private final SessionPool foreground;
    private final Cluster background;

    public GatewayHost(Host host, PortAccess access, GatewayLoop loop) {
        this.host = host;
        this.loop = loop;
        catalog = host.knowledge().catalog();
        view = new HostView(host, loop, Collections.unmodifiableSortedMap(addresses));
        backpressure = new Backpressure(loop, this::isBusy);
        foreground =
                new SessionPool(
                        loop, access, host.id(), host.memory(), backpressure::requestWasShed);
        background =
                new PortCluster(
                        loop,
                        view,
                        new SessionPool(loop, access, host.id(), host.memory(), () -> {}),
                        Requester.BACKGROUND);
    }

    private boolean isBusy() {
        return host.isBacklogged() || foreground.isFull() || host.memory().freeBytes() == 0;
    }

    public Backpressure backpressure() {
        return backpressure;
    }

    /// Why no gateway can serve yet; empty if they can.
    private Optional<String> refusal() {
        return refusal(Feature.GATEWAYS);
    }

    /// Why this gateway cannot serve yet; empty if it can.
    public Optional<String> refusal(GatewayKind kind) {
        return refusal(kind.feature());
    }

    private Optional<String> refusal(Feature needed) {
        if (host.waitsFor().isPresent() || catalog.node(host.id()).isEmpty())
            return Optional.of("the node has not read the catalog yet; retry, or use another node");
        return catalog.versionRefusal(needed, "this gateway").map(Refusal::message);
    }

    /// Runs `then` once there is no [#refusal], and tells the other nodes these addresses.
    public void start(SortedMap<GatewayKind, String> served, Runnable then) {
        if (refusal().isPresent()) {
            // A node without gateways has nothing to withdraw before the cluster's version has
            // them.
            if (!served.isEmpty() || catalog.version() == 0) {
                var _ = loop.schedule(READY_POLL, () -> start(served, then));
            }
            return;
        }
        addresses.putAll(served);
        publish();
        then.run();
    }

    /// Runs `then` once the cluster's version has this gateway, which may be later than [#start].
    public void whenAllowed(GatewayKind kind, Runnable then) {
        if (refusal(kind).isEmpty()) then.run();
        else {
            var _ = loop.schedule(READY_POLL, () -> whenAllowed(kind, then));
        }
    }

    private void publish() {
        SortedMap<String, String> byWord = new TreeMap<>();
        addresses.forEach((kind, address) -> byWord.put(kind.word(), address));
        Bytes key = GatewayAddresses.key(host.id());
        Optional<Bytes> wanted =
                Optional.of(GatewayAddresses.encode(byWord)).filter(_ -> !byWord.isEmpty());
        if (catalog.row(key).equals(wanted)) return;
        Mutation change =
                wanted.isPresent() ? new Mutation.Put(key, wanted.get()) : new Mutation.Delete(key);
        background
                .write(TableId.SYSTEM, List.of(), List.of(change))
                .always(() -> loop.schedule(RETRY_PAUSE, this::publish));
    }

    public GatewayNode node(GatewayKind kind, Users users, RequestCounter counter) {
        return new HostedNode(
                kind,
                loop,
                view,
                new PortCluster(loop, view, foreground, Requester.FOREGROUND),
                background,
                new BackgroundJobs(loop, host.jobLeases()),
                users,
                host.memory(),
                backpressure,
                counter);
    }

    private record HostedNode(
            GatewayKind kind,
            GatewayLoop loop,
            ClusterView view,
            PortCluster cluster,
            Cluster background,
            BackgroundJobs jobs,
            Users users,
            NodeMemory memory,
            Backpressure backpressure,
            RequestCounter counter)
            implements GatewayNode {

        @Override
        public Cluster cluster(User user) {
            return new PortCluster(
                    loop, view, cluster.sessions(), new Requester(user.name(), false));
        }

        @Override
        public void count(String operation, Ending ending, long elapsedNanos) {
            counter.count(kind, operation, ending, elapsedNanos);
        }
    }
}
