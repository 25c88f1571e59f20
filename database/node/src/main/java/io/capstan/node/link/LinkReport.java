package io.capstan.node.link;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a node tells a peer in each round.
///
/// - `wantsReports`: whether the sender uses the link, and so needs the peer's reports.
/// - `isBlocked`: whether the sender's data reaches the peer neither directly nor through a relay.
/// - `arrivals`: for each priority class in turn, what has arrived on the peer's connection.
/// - `wanted`: the nodes to which the sender needs a route.
/// - `routes`: for the nodes that the peer wants, over how many links the sender reaches them.
record LinkReport(
        boolean wantsReports,
        boolean isBlocked,
        List<Arrivals> arrivals,
        List<NodeId> wanted,
        SortedMap<NodeId, Integer> routes) {
    /// The most wanted nodes, so that a report fits into one small packet. Further nodes get no
    /// route.
    static final int MAX_WANTED = 48;

    static final LinkReport NONE =
            new LinkReport(false, false, List.of(), List.of(), Collections.emptySortedMap());

    /// The Lamport time of the newest whole frame, and the bytes of an incomplete one.
    record Arrivals(long newestFrame, long partialBytes) {}

    Envelope toEnvelope() {
        WireWriter out = new WireWriter().bool(wantsReports).bool(isBlocked);
        for (Arrivals each : arrivals) out.varint(each.newestFrame).varint(each.partialBytes);
        out.varint(wanted.size());
        for (NodeId node : wanted) out.i64(node.value());
        out.varint(routes.size());
        routes.forEach((node, links) -> out.i64(node.value()).u8(links));
        return Envelope.ofNode(Envelope.LINK_REPORT, out.take());
    }

    static LinkReport decode(Bytes body) {
        WireReader in = new WireReader(body);
        boolean wantsReports = in.bool();
        boolean isBlocked = in.bool();
        List<Arrivals> arrivals = new ArrayList<>();
        for (Priority _ : Priority.values()) arrivals.add(new Arrivals(in.varint(), in.varint()));
        List<NodeId> wanted = new ArrayList<>();
        for (int left = count(in); left > 0; left--) wanted.add(new NodeId(in.i64()));
        SortedMap<NodeId, Integer> routes = new TreeMap<>();
        for (int left = count(in); left > 0; left--) routes.put(new NodeId(in.i64()), in.u8());
        in.requireEnd();
        return new LinkReport(wantsReports, isBlocked, arrivals, wanted, routes);
    }

    private static int count(WireReader in) {
        int count = in.count();
        if (count > MAX_WANTED)
            throw new MalformedDataException("a link's report names " + count + " nodes");
        return count;
    }
}
