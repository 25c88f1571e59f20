package io.capstan.node.link;

import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network.Priority;
import io.capstan.node.message.OutgoingFrames;
import io.capstan.node.message.RelayedFrame;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The links that this node has lately used, and the routes around the stalled ones.
///
/// Routes are distance vectors, exchanged only for nodes that somebody wants. Nobody offers a peer
/// a route that begins at that peer, and longer circles end at [RelayedFrame#MAX_LINKS].
public final class LinkTable implements OutgoingFrames.Routes {
    private final SortedMap<NodeId, Link> links = new TreeMap<>();

    Link to(NodeId peer) {
        return links.computeIfAbsent(peer, Link::new);
    }

    Collection<Link> all() {
        return links.values();
    }

    @Override
    public void used(NodeId peer) {
        to(peer).used();
    }

    @Override
    public NodeId nextHop(NodeId peer, Priority priority) {
        Link link = links.get(peer);
        return link == null ? peer : link.nextHop(priority);
    }

    @Override
    public void sentDirectly(NodeId peer, Priority priority, long lamport) {
        to(peer).connection(priority).sent(lamport);
    }

    void chooseDetours() {
        for (Link link : all()) link.detour = link.isStalled() ? shortestDetour(link) : null;
    }

    /// Of equal routes it keeps the present one, since every change reorders frames.
    private Link.@Nullable Route shortestDetour(Link around) {
        Link.Route best = null;
        for (Link other : all()) {
            Integer further = other.report().routes().get(around.peer);
            if (further == null || further >= RelayedFrame.MAX_LINKS || other.isStalled()) continue;
            var route = new Link.Route(other.peer, further + 1);
            if (best == null
                    || route.links() < best.links()
                    || (route.links() == best.links() && route.equals(around.detour))) best = route;
        }
        return best;
    }

    /// Those that are known to run come first; most others are down.
    List<NodeId> wanted() {
        return all().stream()
                .filter(Link::isOverdue)
                .sorted(Comparator.comparing(link -> !link.isHeard()))
                .limit(LinkReport.MAX_WANTED)
                .map(link -> link.peer)
                .toList();
    }

    SortedMap<NodeId, Integer> routesOfferedTo(Link asker) {
        SortedMap<NodeId, Integer> routes = new TreeMap<>();
        for (NodeId node : asker.report().wanted()) {
            Link link = links.get(node);
            Link.Route route = link == null ? null : link.route();
            if (route != null && !route.next().equals(asker.peer)) routes.put(node, route.links());
        }
        return routes;
    }
}
