package io.capstan.node.host;

import io.capstan.core.Invariant;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.actor.RunQueue;
import io.capstan.node.actor.Stripes;
import io.capstan.node.actor.TicketSequence;
import io.capstan.node.actor.Timers;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.RequiredVersion;
import io.capstan.node.dispatch.LocalRequests;
import io.capstan.node.dispatch.ReaderJobs;
import io.capstan.node.handshake.FolderHistory;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.identity.Identity;
import io.capstan.node.identity.InitialCluster;
import io.capstan.node.link.LinkTable;
import io.capstan.node.message.MessageSender;
import io.capstan.node.message.OutgoingFrames;
import io.capstan.node.replica.OutdatedReplicas;
import io.capstan.node.replica.RequestTracer;
import io.capstan.node.version.ProgramVersions;
import java.util.Optional;

/// The first step of the [HostWiring]: who the node is, and what all its parts use, such as the
/// catalog, the clock, the timers and the ways out for messages.
final class BaseWiring {
    final HostOptions options;
    final Ports ports;
    final HostObserver observer;
    final ProgramVersions program;
    final boolean trustsData;
    final boolean mayChangeRegion;
    final Catalog catalog = new Catalog();
    final TicketSequence tickets = new TicketSequence();
    final RunQueue runQueue = new RunQueue();
    final LinkTable links = new LinkTable();
    final Stripes stripes;
    final OutdatedReplicas outdated;
    final FolderHistory folder;
    final Identity identity;
    final String identityFile;
    final NodeId self;
    final NodeEntry ownEntry;
    final Randomness random;
    final HostClock clock;
    final Timers timers;
    final OutgoingFrames outgoing;
    final MessageSender sender;
    final LocalRequests local;
    final RequestTracer tracer;
    final ReaderJobs reads;

    BaseWiring(
            HostOptions options,
            Optional<InitialCluster> initialCluster,
            Ports ports,
            HostObserver observer,
            ProgramVersions program,
            StartOptions startOptions) {
        this.options = options;
        this.ports = ports;
        this.observer = observer;
        this.program = program;
        trustsData = startOptions.trustData();
        mayChangeRegion = startOptions.mayChangeRegion();
        stripes = new Stripes(ports.loops(), tickets);
        RequiredVersion.refusal(ports.disk(), program.supported())
                .ifPresent(why -> {
                    throw Invariant.violation("%s", why);
                });
        Identity.Start start =
                Identity.start(ports.disk(), ports.entropy(), options.name(), initialCluster);
        outdated = new OutdatedReplicas(catalog, startOptions.trustData());
        folder = new FolderHistory(ports.disk(), outdated);
        identity = start.identity().after(folder.latestIncarnation());
        identityFile = start.toSync();
        self = identity.id();
        ownEntry = new NodeEntry(self, options.name(), options.address(), options.adminAddress());
        random = new Randomness(ports.entropy().nextLong());
        clock =
                new HostClock(
                        ports.clock(),
                        options.replication().maxClockErrorMillis(),
                        this::isOnlyNode);
        timers = new Timers(Math.max(1, options.replication().heartbeatInterval().toNanos() / 4));
        outgoing =
                new OutgoingFrames(
                        ports.network(), links, identity.cluster(), self, identity.incarnation());
        sender = new MessageSender(outgoing, catalog::clusterVersion);
        local = new LocalRequests(identity.cluster(), clock.hybrid());
        tracer = new RequestTracer(self, observer, sender);
        reads = new ReaderJobs(ports.readers(), stripes);
    }

    boolean isOnlyNode() {
        return catalog.nodes().size() == 1 && catalog.node(self).isPresent();
    }
}
