package io.capstan.verify.live;

import io.capstan.verify.plan.LinkDirection;
import io.capstan.verify.plan.LinkFault;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The proxies between all pairs of nodes, and the state of each direction.
///
/// Nodes send frames only on connections that they opened themselves, so each direction has its own
/// connections.
public final class ProxyMesh implements AutoCloseable {
    /// Stands for all clients: they connect to nodes, and no node connects to them.
    static final int CLIENTS = 0;

    private final Map<LinkDirection, LinkState> links = byPair();
    private final Map<LinkDirection, LinkProxy> proxies = byPair();

    private static <T> Map<LinkDirection, T> byPair() {
        return new TreeMap<>(
                Comparator.comparingInt(LinkDirection::from).thenComparingInt(LinkDirection::to));
    }

    /// `ports`: the ports of the nodes, in the order of their numbers from 1.
    ProxyMesh(List<Integer> ports, FreePorts free) {
        for (int from = CLIENTS; from <= ports.size(); from++)
            for (int to = CLIENTS; to <= ports.size(); to++)
                if (from != to) links.put(new LinkDirection(from, to), new LinkState());
        links.forEach((pair, there) -> {
            if (pair.to() != CLIENTS) proxies.put(pair, proxy(free.next(), pair, there, ports));
        });
    }

    private LinkProxy proxy(int port, LinkDirection pair, LinkState there, List<Integer> ports) {
        return new LinkProxy(
                port,
                ports.get(pair.to() - 1),
                there,
                link(new LinkDirection(pair.to(), pair.from())));
    }

    /// The port to which `from` connects to reach `to`.
    int port(int from, int to) {
        LinkProxy proxy = proxies.get(new LinkDirection(from, to));
        if (proxy == null)
            throw new IllegalArgumentException("no proxy from n" + from + " to n" + to);
        return proxy.port();
    }

    private LinkState link(LinkDirection pair) {
        LinkState link = links.get(pair);
        if (link == null) throw new IllegalArgumentException("no link " + pair);
        return link;
    }

    /// Applies a fault to these directions.
    public void set(List<LinkDirection> directions, LinkFault linkFault) {
        for (LinkDirection direction : directions) {
            link(direction).set(Optional.of(linkFault));
            if (linkFault instanceof LinkFault.Refusal) breakConnections(direction);
        }
    }

    private void breakConnections(LinkDirection direction) {
        LinkProxy proxy = proxies.get(direction);
        if (proxy != null) proxy.breakConnections();
    }

    void heal(List<LinkDirection> directions) {
        for (LinkDirection direction : directions) link(direction).set(Optional.empty());
    }

    public void healAll() {
        heal(List.copyOf(links.keySet()));
    }

    /// Bytes held back so far, over all links.
    long heldBytes() {
        return links.values().stream().mapToLong(LinkState::heldBytes).sum();
    }

    /// Connections refused so far, over all links.
    long refusals() {
        return links.values().stream().mapToLong(LinkState::refusals).sum();
    }

    @Override
    public void close() {
        links.values().forEach(LinkState::close);
        proxies.values().forEach(LinkProxy::close);
    }
}
