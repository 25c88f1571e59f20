package io.capstan.node.dispatch;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.actor.Actor;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Message;
import io.capstan.membership.liveness.LivenessActor;
import io.capstan.membership.liveness.LivenessCodec;
import io.capstan.membership.liveness.LivenessMessage;
import io.capstan.node.actor.ActorOutbox;
import io.capstan.node.actor.ActorSlot;
import io.capstan.node.actor.RunQueue;
import io.capstan.node.actor.Stripes;
import io.capstan.node.actor.Timers;
import io.capstan.node.catalog.CatalogFetcher;
import io.capstan.node.catalog.CatalogPublisher;
import io.capstan.node.catalog.NoMessage;
import io.capstan.node.control.ClusterOperations;
import io.capstan.node.control.JobRunner;
import io.capstan.node.control.ReplicaReplacer;
import io.capstan.node.control.epoch.EpochKeeper;
import io.capstan.transaction.coordinator.TransactionCoordinator;

/// The node's own actors: one for liveness, and those that maintain the catalog, run cluster
/// operations and jobs, replace lost replicas, write epochs, and coordinate transactions.
public final class NodeActors {
    public final LivenessActor liveness;
    public final CatalogPublisher catalogPublisher;
    public final CatalogFetcher catalogFetcher;
    public final JobRunner jobRunner;
    final EpochKeeper epochKeeper;
    final ActorSlot<NoMessage> epochKeeperSlot;
    final TransactionCoordinator<NoMessage> coordinator;
    public final ActorSlot<NoMessage> coordinatorSlot;
    public final ActorSlot<LivenessMessage> livenessSlot;
    final ActorSlot<NoMessage> catalogPublisherSlot;
    public final ActorSlot<NoMessage> catalogFetcherSlot;
    final ActorSlot<NoMessage> operationsSlot;
    final ActorSlot<NoMessage> jobRunnerSlot;
    public final ActorSlot<NoMessage> replicaReplacerSlot;

    public NodeActors(
            NodeId self,
            LivenessActor liveness,
            CatalogPublisher catalogPublisher,
            CatalogFetcher catalogFetcher,
            ClusterOperations operations,
            JobRunner jobRunner,
            ReplicaReplacer replicaReplacer,
            EpochKeeper epochKeeper,
            TransactionCoordinator<NoMessage> coordinator,
            Stripes stripes,
            Timers timers,
            RunQueue ready) {
        this.liveness = liveness;
        this.catalogPublisher = catalogPublisher;
        this.catalogFetcher = catalogFetcher;
        this.jobRunner = jobRunner;
        ActorAddress address = ActorAddress.ofNode(self);
        livenessSlot =
                new ActorSlot<>(
                        address,
                        liveness,
                        new ActorSlot.MessageFormat<>(
                                LivenessCodec.INSTANCE, Envelope.LIVENESS, Priority.LIVENESS),
                        new ActorOutbox<>(address, stripes, timers),
                        ready);
        catalogPublisherSlot = localActor(self, 1, catalogPublisher, stripes, timers, ready);
        catalogFetcherSlot = localActor(self, 2, catalogFetcher, stripes, timers, ready);
        operationsSlot = localActor(self, 3, operations, stripes, timers, ready);
        jobRunnerSlot = localActor(self, 4, jobRunner, stripes, timers, ready);
        replicaReplacerSlot = localActor(self, 5, replicaReplacer, stripes, timers, ready);
        this.coordinator = coordinator;
        coordinatorSlot = localActor(self, 6, coordinator, stripes, timers, ready);
        this.epochKeeper = epochKeeper;
        epochKeeperSlot = localActor(self, 7, epochKeeper, stripes, timers, ready);
    }

    private static ActorSlot<NoMessage> localActor(
            NodeId self,
            long number,
            Actor<NoMessage> actor,
            Stripes stripes,
            Timers timers,
            RunQueue ready) {
        ActorAddress address = new ActorAddress(self, ShardId.NONE, new ReplicaId(number));
        return new ActorSlot<>(
                address,
                actor,
                new ActorSlot.MessageFormat<>(NoMessageCodec.INSTANCE, 0, Priority.DATA),
                new ActorOutbox<>(address, stripes, timers),
                ready);
    }

    /// Sends the first input to each actor with timers, so that it can set them.
    public void start() {
        livenessSlot.offer(new ActorInput.TimerFired<>(LivenessActor.HEARTBEAT));
        catalogPublisherSlot.offer(new ActorInput.TimerFired<>(CatalogPublisher.PUBLISH));
        catalogFetcherSlot.offer(new ActorInput.TimerFired<>(CatalogFetcher.FETCH));
    }

    /// The actor with this number on the node.
    public ActorSlot<? extends Message> at(ReplicaId number) {
        return switch ((int) number.value()) {
            case 1 -> catalogPublisherSlot;
            case 2 -> catalogFetcherSlot;
            case 3 -> operationsSlot;
            case 4 -> jobRunnerSlot;
            case 5 -> replicaReplacerSlot;
            case 6 -> coordinatorSlot;
            case 7 -> epochKeeperSlot;
            default -> livenessSlot;
        };
    }

    /// The codec of actors that send nothing.
    private enum NoMessageCodec implements Codec<NoMessage> {
        INSTANCE;

        @Override
        public void write(NoMessage value, WireWriter out) {}

        @Override
        public NoMessage read(WireReader in) {
            throw new MalformedDataException("a message to an actor that takes none");
        }
    }
}
