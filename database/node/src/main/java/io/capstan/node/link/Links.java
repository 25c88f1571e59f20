package io.capstan.node.link;

import io.capstan.core.Bytes;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.Frame;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.message.IncomingFrames;
import io.capstan.node.message.OutgoingFrames;
import io.capstan.node.message.RelayedFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Runs the rounds in which this node reports to its peers, probes and replaces its connections,
/// and chooses routes. It also passes on the frames that others relay through it.
///
/// Before the cluster version allows reports, any frame of a peer vouches for all connections to
/// it, and nothing is relayed. A peer's report proves that the version allows them.
public final class Links implements HostPart, IncomingFrames.LinkListener {
    private static final long MIN_ROUND_NANOS = 250_000_000L;
    private static final int ROUNDS_UNTIL_DEAD = 8;

    /// More than a jumbo frame holds, so that it fills the largest packet of any link.
    private static final int LARGE_PROBE_BYTES = 10_000;

    private static final Envelope SMALL_PROBE = Envelope.ofNode(Envelope.LINK_PROBE, Bytes.EMPTY);
    private static final Envelope LARGE_PROBE =
            Envelope.ofNode(Envelope.LINK_PROBE, Bytes.wrap(new byte[LARGE_PROBE_BYTES]));

    private final NodeId self;
    private final LinkTable table;
    private final OutgoingFrames outgoing;
    private final Network network;
    private final Catalog catalog;
    private final ClusterVersion version;
    private final HostObserver observer;
    private final long roundNanos;
    private final SortedMap<NodeId, LinkFault> faults = new TreeMap<>();
    private long nextRoundNanos = Long.MIN_VALUE;
    private boolean usesReports;

    /// `deadAfter`: the failure detector's; a more patient one makes the rounds longer.
    public Links(
            NodeId self,
            LinkTable table,
            OutgoingFrames outgoing,
            Network network,
            Catalog catalog,
            ClusterVersion version,
            HostObserver observer,
            Duration deadAfter) {
        this.self = self;
        this.table = table;
        this.outgoing = outgoing;
        this.network = network;
        this.catalog = catalog;
        this.version = version;
        this.observer = observer;
        roundNanos = Math.max(MIN_ROUND_NANOS, deadAfter.toNanos() / ROUNDS_UNTIL_DEAD);
    }

    public Optional<LinkFault> fault(NodeId peer) {
        return Optional.ofNullable(faults.get(peer));
    }

    @Override
    public void arrivedDirectly(Frame.Header header) {
        Link link = table.to(header.from());
        link.arrived(header.priority(), header.lamport());
        if (!usesReports) link.stopWaiting();
    }

    @Override
    public void reportReceived(NodeId from, Bytes body) {
        LinkReport report = LinkReport.decode(body);
        if (catalog.isRemoved(from)) return;
        usesReports = true;
        table.to(from).reported(report);
        for (NodeId wanted : report.wanted())
            if (!wanted.equals(self) && catalog.node(wanted).isPresent()) table.used(wanted);
    }

    @Override
    public Optional<Bytes> takeOrPassOn(Frame.Header carrier, RelayedFrame relayed) {
        if (catalog.isRemoved(carrier.from())) return Optional.empty();
        if (relayed.receiver().equals(self)) return Optional.of(relayed.frame());
        relayed.overNextLink().ifPresent(next -> outgoing.relay(carrier.priority(), next));
        return Optional.empty();
    }

    /// A round needs no timer and no frames of its own: it waits for the turn of the next
    /// heartbeats.
    @Override
    public void run(CurrentTime now) {
        long nowNanos = now.monotonicNanos();
        if (nowNanos < nextRoundNanos) return;
        if (!outgoing.hasMessages(Priority.LIVENESS) && nowNanos < nextRoundNanos + roundNanos)
            return;
        nextRoundNanos = nowNanos + roundNanos;
        usesReports |= version.allows(Feature.LINK_REPORTS);
        table.all().removeIf(link -> link.canBeForgotten() || catalog.isRemoved(link.peer));
        for (Link link : table.all()) endRound(link);
        if (!usesReports) return;
        table.chooseDetours();
        List<NodeId> wanted = table.wanted();
        faults.keySet().removeIf(catalog::isRemoved);
        for (Link link : table.all()) {
            probe(link);
            if (link.isWatched() || link.report().wantsReports()) report(link, wanted);
            publishFault(link);
        }
    }

    private void endRound(Link link) {
        link.roundEnded();
        for (Priority priority : Priority.values())
            if (link.connection(priority).isDueForReplacement())
                network.reconnect(link.peer, priority);
    }

    /// Large probes have the bulk connection, where a lost one holds no request back.
    private void probe(Link link) {
        for (Priority priority : Priority.values())
            if (link.needsProbe(priority))
                outgoing.addDirectFrame(
                        link.peer, priority, priority == Priority.BULK ? LARGE_PROBE : SMALL_PROBE);
    }

    private void report(Link link, List<NodeId> wanted) {
        List<LinkReport.Arrivals> arrivals = new ArrayList<>();
        for (Priority priority : Priority.values())
            arrivals.add(
                    new LinkReport.Arrivals(
                            link.newestArrived(priority),
                            network.partialFrameBytes(link.peer, priority)));
        var report =
                new LinkReport(
                        link.isWatched(),
                        link.isBlocked(),
                        arrivals,
                        wanted,
                        table.routesOfferedTo(link));
        outgoing.add(link.peer, Priority.LIVENESS, report.toEnvelope());
    }

    private void publishFault(Link link) {
        Optional<LinkFault> fault = link.fault(catalog::nameOf);
        if (fault.equals(fault(link.peer))) return;
        faults.compute(link.peer, (_, _) -> fault.orElse(null));
        String peer = catalog.nameOf(link.peer);
        if (fault.isPresent()) observer.linkFailed(peer, fault.get().describe());
        else if (link.route() != null && !link.isStalled()) observer.linkRecovered(peer);
    }
}
