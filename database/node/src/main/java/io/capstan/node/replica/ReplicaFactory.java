package io.capstan.node.replica;

import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.locality.Localities;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.port.Network.Priority;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.Envelope;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.node.actor.ActorOutbox;
import io.capstan.node.actor.ActorSlot;
import io.capstan.node.actor.RunQueue;
import io.capstan.node.actor.Stripes;
import io.capstan.node.actor.Timers;
import io.capstan.storage.log.NodeLog;
import io.capstan.storage.recovery.ReplicaRecovery;
import io.capstan.storage.shard.HeapStore;
import io.capstan.storage.shard.ShardStore;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;

/// Creates a replica from its log and its stored state.
public final class ReplicaFactory {
    private final NodeId self;
    private final NodeLog log;
    private final Randomness random;
    private final ReplicationOptions options;
    private final Stripes stripes;
    private final Timers timers;
    private final RunQueue ready;
    private final ClusterVersion version;
    private final Function<ShardId, Supplier<Localities>> localities;
    private final Function<ShardId, Keyring> keys;
    private final ShardPrograms programs;
    private final BiPredicate<ShardDescriptor, NodeId> mustHandOver;
    private final OutdatedReplicas outdated;

    public ReplicaFactory(
            NodeId self,
            NodeLog log,
            Randomness random,
            ReplicationOptions options,
            Stripes stripes,
            Timers timers,
            RunQueue ready,
            ClusterVersion version,
            Function<ShardId, Supplier<Localities>> localities,
            Function<ShardId, Keyring> keys,
            ShardPrograms programs,
            BiPredicate<ShardDescriptor, NodeId> mustHandOver,
            OutdatedReplicas outdated) {
        this.outdated = outdated;
        this.mustHandOver = mustHandOver;
        this.programs = programs;
        this.keys = keys;
        this.self = self;
        this.log = log;
        this.random = random;
        this.options = options;
        this.stripes = stripes;
        this.timers = timers;
        this.ready = ready;
        this.version = version;
        this.localities = localities;
    }

    /// Whether the state is as a split leaves it. A snapshot can leave the same, but only in a
    /// replica that the log knows.
    private static boolean isSplitOff(ShardStore store) {
        return BoundsVersion.of(store.descriptor()) > 0
                && store.installedIndex() == store.appliedIndex();
    }

    /// Opens the replica. Throws [CorruptRecord] if it has lost persisted data.
    <M extends Message> ReplicaSlot<M> open(
            ReplicationProtocol<M> protocol,
            TablePolicy policy,
            Optional<PolicyChange> change,
            ShardStore store,
            Optional<SnapshotChunk> unfinished) {
        return open(protocol, policy, change, store, recover(store, unfinished));
    }

    /// Opens a replica of a memory table. Its state on disk stays as it was `created`. If it has
    /// run before, it begins in `memory` without a state, and only with its hard state.
    <M extends Message> ReplicaSlot<M> openInMemory(
            ReplicationProtocol<M> protocol,
            TablePolicy policy,
            Optional<PolicyChange> change,
            ShardStore created,
            HeapStore memory) {
        RecoveredState onDisk = recover(created, Optional.empty());
        ShardDescriptor descriptor =
                onDisk.hardState().isEmpty()
                        ? created.descriptor()
                        : PendingReplicas.uninitializedDescriptor(created.descriptor());
        memory.begin(created.replica(), descriptor, created.creationEpoch());
        RecoveredState recovered =
                new RecoveredState(
                        created.replica(),
                        onDisk.hardState(),
                        0,
                        0,
                        List.of(),
                        0,
                        0,
                        0,
                        descriptor,
                        List.of(),
                        Optional.empty(),
                        onDisk.heldMutations(),
                        onDisk.createdWithGroup());
        return open(protocol, policy, change, memory.open(created.replica()), recovered);
    }

    private <M extends Message> ReplicaSlot<M> open(
            ReplicationProtocol<M> protocol,
            TablePolicy policy,
            Optional<PolicyChange> change,
            ShardStore store,
            RecoveredState recovered) {
        ShardId shard = store.shard();
        ReplicaId replica = store.replica();
        ActorAddress address = new ActorAddress(self, shard, replica);
        store.rows().useCellRowLimit(options.maxCellRowBytes());
        // A replica that restarts for a change must not draw the request ids of its last run again.
        String stream = shard + "/" + replica + change.map(its -> "/" + its.step()).orElse("");
        ReplicaContext context =
                new ReplicaContext(
                        store.descriptor(),
                        replica,
                        self,
                        policy,
                        random.stream(stream),
                        options,
                        version,
                        store.appliedStamp(),
                        localities.apply(shard),
                        keys.apply(shard),
                        programs,
                        mustHandOver,
                        outdated.hasLostRecords(shard, replica));
        Replica<M> actor = protocol.open(context, recovered);
        ActorSlot<M> slot =
                new ActorSlot<>(
                        address,
                        actor,
                        new ActorSlot.MessageFormat<>(
                                protocol.codec(), Envelope.REPLICATION, Priority.DATA),
                        new ActorOutbox<>(address, stripes, timers),
                        ready);
        slot.epoch = Math.max(store.descriptor().epoch(), store.creationEpoch());
        slot.offer(new ActorInput.TimerFired<>(Timer.START));
        ReplicaSlot<M> opened =
                new ReplicaSlot<>(
                        slot,
                        store,
                        policy,
                        programs,
                        other -> log.mayHaveLostRecords(other, replica));
        opened.isOutdated = context.isOutdated();
        change.ifPresent(opened::policyChanged);
        return opened;
    }

    /// A replica named in its shard's first descriptor begins initialized, as long as the log has
    /// no record of it. So does one that a split has made.
    private RecoveredState recover(ShardStore store, Optional<SnapshotChunk> unfinished) {
        boolean initialCluster =
                (store.descriptor().epoch() == 1 && store.appliedIndex() == 0) || isSplitOff(store);
        ReplicaRecovery recovery = ReplicaRecovery.recover(log, store, unfinished, initialCluster);
        if (recovery instanceof ReplicaRecovery.Recovered ready) return ready.recovered();
        throw new CorruptRecord(
                store.shard()
                        + "/"
                        + store.replica()
                        + " cannot be opened: "
                        + ((ReplicaRecovery.DataLost) recovery).why());
    }
}
