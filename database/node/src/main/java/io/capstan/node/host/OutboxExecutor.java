package io.capstan.node.host;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.Request;
import io.capstan.core.time.VectorClock;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.node.actor.ActorOutbox;
import io.capstan.node.actor.ActorSlot;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.dispatch.ReplicaEvents;
import io.capstan.node.dispatch.RequestDispatcher;
import io.capstan.node.message.OutgoingFrames;
import io.capstan.node.overload.OverloadProtection;
import io.capstan.node.replica.CorruptRecord;
import io.capstan.node.replica.LogWriter;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.RequestTracer;
import io.capstan.node.replica.SnapshotTransfers;
import io.capstan.node.replica.StoreWriter;
import io.capstan.storage.log.EntryReadResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Carries out the effects that the actors requested in one turn, in the only safe order:
///
/// 1. append all records to the log in one write, and start their sync;
/// 2. queue the messages that wait for nothing, and hold those that wait for a ticket until its
///    sync;
/// 3. apply committed entries, in one batch for all shards;
/// 4. send replies, and answer the queries whose position is applied;
/// 5. send everything queued, one frame for each peer and priority.
///
/// If nothing waits for the entries of step 3, the [StateApplier] applies them after the messages
/// are sent.
final class OutboxExecutor {
    private final LogWriter log;
    private final StoreWriter store;
    private final SnapshotTransfers snapshots;
    private final OutgoingFrames outgoing;
    private final HostObserver observer;
    private final RequestTracer tracer;
    private final RequestDispatcher requests;
    private final ReplicaEvents events;
    private final OverloadProtection overload;
    private final WireWriter scratch = new WireWriter(4096);

    OutboxExecutor(
            LogWriter log,
            StoreWriter store,
            SnapshotTransfers snapshots,
            OutgoingFrames frame,
            HostObserver observer,
            RequestTracer tracer,
            RequestDispatcher requests,
            ReplicaEvents events,
            OverloadProtection overload) {
        this.log = log;
        this.store = store;
        this.snapshots = snapshots;
        this.outgoing = frame;
        this.observer = observer;
        this.tracer = tracer;
        this.requests = requests;
        this.events = events;
        this.overload = overload;
    }

    /// Step 1: the records of all stepped actors. Returns false if the device failed.
    boolean persist(List<ActorSlot<?>> stepped, long nowNanos) {
        for (ActorSlot<?> slot : stepped) {
            if (slot.failure() != null) continue;
            for (ActorOutbox.PersistRecord persist : slot.out.persists) {
                try {
                    log.append(slot, persist.record());
                    if (!tracer.isIdle())
                        tracer.entryAppended(events.replicaOf(slot), persist.record());
                } catch (Invariant.Violation e) {
                    logRefused(slot, e);
                    break;
                }
            }
            if (!slot.out.installs.isEmpty()) log.notifyWhenDurable(slot);
        }
        boolean works = log.flush(nowNanos);
        log.log().takeNewlyCorrupt().forEach(events::logCorrupted);
        return works;
    }

    /// The log refuses a replica's record: the replica's own state is wrong.
    private void logRefused(ActorSlot<?> slot, Invariant.Violation why) {
        ReplicaSlot<?> replica = events.replicaOf(slot);
        if (replica != null) events.failed(replica, why);
        else slot.stop(why);
    }

    /// Sends the messages whose sync is complete.
    void sendDurable() {
        for (LogWriter.HeldMessage<?> held : log.takeReleased()) send(held);
    }

    private <M extends Message> void send(LogWriter.HeldMessage<M> held) {
        if (held.from().failure() == null) queueMessage(held.from(), held.send());
    }

    /// Step 2, and the events, calls and fetches of one actor; `replica` is null for the node's own
    /// actors.
    <M extends Message> void carryOut(ActorSlot<M> slot, @Nullable ReplicaSlot<?> replica) {
        ActorOutbox<M> out = slot.out;
        for (ActorEvent event : out.facts) publish(slot, replica, event);
        for (ActorOutbox.SendMessage<M> send : out.sends)
            if (!log.holdUntilDurable(slot, send)) queueMessage(slot, send);
        for (Request request : out.calls) requests.callFromActor(slot, request);
        if (replica == null) {
            for (ActorOutbox.Reply reply : out.replies) requests.ofNode().answered(reply);
        } else {
            for (ActorOutbox.Fetch fetch : out.fetches) if (!fetch(slot, replica, fetch)) return;
            for (ActorOutbox.InstallChunk install : out.installs)
                snapshots.install(replica, install.chunk());
            if (!tracer.isIdle()) tracer.entriesCommitted(replica);
            replica.queueSteps(store);
            if (!out.stableMutations.equals(VectorClock.EMPTY))
                replica.markStable(out.stableMutations, store.nextBatch());
            if (!out.forgottenKeys.equals(VectorClock.EMPTY))
                replica.forgetWrittenKeys(out.forgottenKeys, store.nextBatch());
            store.enqueue(replica);
            for (ActorOutbox.Reply reply : out.replies)
                replica.answer(reply.id(), reply.outcome(), requests.ofReplicas());
            replica.queueQueries();
        }
        out.clear();
    }

    private void publish(ActorSlot<?> slot, @Nullable ReplicaSlot<?> replica, ActorEvent event) {
        observer.eventPublished(slot.address, event);
        if (replica == null) events.nodeEvent(event);
        else events.replicaEvent(replica, event);
    }

    private <M extends Message> void queueMessage(
            ActorSlot<M> from, ActorOutbox.SendMessage<M> send) {
        ActorAddress to = send.to();
        if (to.node().equals(from.address.node())) return;
        Bytes body = send.body();
        if (body == null) {
            scratch.clear();
            from.messageFormat.codec().write(send.message(), scratch);
            body = scratch.bytes();
        }
        boolean tellsOfDisk = from.messageFormat.kind() == Envelope.REPLICATION && log.isDiskFull();
        outgoing.add(
                to.node(),
                from.messageFormat.priority(),
                new Envelope(
                        from.messageFormat.kind(),
                        to.shard(),
                        to.replica(),
                        from.address.replica(),
                        from.epoch,
                        TraceContext.NONE,
                        tellsOfDisk ? Envelope.DISK_FULL : from.remainingMillis,
                        body));
    }

    /// Snapshots and repairs go on only when they get their answer.
    private void completeInBackground(
            ReplicaSlot<?> replica, ActorOutbox.Fetch fetch, FetchResult answer) {
        overload.inBackground(() -> complete(replica, fetch, answer));
    }

    private void complete(ReplicaSlot<?> replica, ActorOutbox.Fetch fetch, FetchResult answer) {
        if (replica.runs() && replica.equals(events.replicaOf(replica.actor)))
            replica.actor.offer(new ActorInput.FetchCompleted<>(fetch.ticket(), answer));
    }

    /// Reads what the replica requested from its own log and state. Returns false if that is
    /// corrupt: then the replica has stopped.
    private boolean fetch(ActorSlot<?> slot, ReplicaSlot<?> replica, ActorOutbox.Fetch fetch) {
        FetchResult answer;
        switch (fetch.what()) {
            case FetchRequest.Entries wanted -> {
                EntryReadResult read =
                        log.log()
                                .entries(
                                        replica.shard(),
                                        replica.replica(),
                                        wanted.from(),
                                        wanted.until(),
                                        wanted.maxBytes());
                switch (read) {
                    case EntryReadResult.Found found ->
                            answer = new FetchResult.Entries(found.entries());
                    case EntryReadResult.Missing missing ->
                            answer = new FetchResult.Missing(missing.reason());
                    case EntryReadResult.Corrupt corrupt -> {
                        events.failed(replica, new CorruptRecord(corrupt.reason()));
                        return false;
                    }
                }
            }
            case FetchRequest.Chunk wanted -> {
                snapshots.readChunk(
                        replica, wanted, chunk -> completeInBackground(replica, fetch, chunk));
                return true;
            }
            case FetchRequest.StoredChunks _ -> {
                snapshots.whenStored(
                        replica, () -> complete(replica, fetch, new FetchResult.StoredChunks()));
                return true;
            }
            case FetchRequest.Rows _, FetchRequest.LiveRows _, FetchRequest.RowWeights _ -> {
                replica.queueRowRead(fetch.ticket(), fetch.what());
                return true;
            }
            case FetchRequest.Mutations wanted -> {
                replica.readMutations(wanted, rows -> completeInBackground(replica, fetch, rows));
                return true;
            }
            case FetchRequest.Digest ignored ->
                    answer =
                            new FetchResult.Digest(
                                    replica.store.appliedIndex(), replica.store.digest());
        }
        slot.offer(new ActorInput.FetchCompleted<>(fetch.ticket(), answer));
        return true;
    }
}
