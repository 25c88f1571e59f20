package io.capstan.node.host;

import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.dispatch.NodeActors;
import io.capstan.node.dispatch.ReplicaEvents;
import io.capstan.node.handshake.Handshakes;
import io.capstan.node.message.OutgoingFrames;
import io.capstan.node.replica.CorruptRecord;
import io.capstan.node.replica.OutdatedReplicas;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import io.capstan.storage.log.NodeLog;

/// Carries out in the rest of the node what the handshakes decide.
final class HandshakeEffects implements Handshakes.LocalNode {
    private final NodeLog log;
    private final NodeActors actors;
    private final OutgoingFrames outgoing;
    private final Replicas replicas;
    private final OutdatedReplicas outdated;
    private final ReplicaEvents events;
    private final HostObserver observer;

    HandshakeEffects(
            NodeLog log,
            NodeActors actors,
            OutgoingFrames outgoing,
            Replicas replicas,
            OutdatedReplicas outdated,
            ReplicaEvents events,
            HostObserver observer) {
        this.log = log;
        this.actors = actors;
        this.outgoing = outgoing;
        this.replicas = replicas;
        this.outdated = outdated;
        this.events = events;
        this.observer = observer;
        if (outdated.needsCurrentCatalog()) actors.catalogFetcher.refresh();
    }

    @Override
    public boolean isAlive(NodeId peer) {
        return actors.liveness.liveness(peer) == Liveness.ALIVE;
    }

    @Override
    public long logPosition() {
        return log.durableBatch();
    }

    @Override
    public void startIsDurable(long processId, long incarnation) {
        outgoing.nameProcess(processId, incarnation, log::durableBatch);
        actors.liveness.setIncarnation(incarnation);
    }

    @Override
    public void folderIsOutdated(NodeId witness) {
        observer.folderIsOutdated(witness);
        actors.catalogFetcher.refresh();
        for (ReplicaSlot<?> slot : replicas.all())
            if (slot.runs() && outdated.contains(slot.shard(), slot.replica()))
                events.failed(
                        slot,
                        new CorruptRecord(OutdatedReplicas.reason(slot.shard(), slot.replica())));
        events.restartOutdated();
    }

    /// A leader could commit nothing without its peers. But it could log an entry from the future
    /// before it notices, which a later election may keep.
    @Override
    public void clockIsUnconfirmed() {
        events.restartLeaders("no peer has confirmed its clock");
    }

    /// Once the catalog is current, it says which replicas an outdated folder must replace.
    void limitOutdatedReplicas(NodeId self) {
        if (outdated.needsCurrentCatalog() && actors.catalogFetcher.isRefreshed())
            outdated.limitToExisting(self, log);
    }
}
