package io.capstan.replication.pbft;

import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.Payload.SnapshotMissed;
import io.capstan.replication.pbft.message.Payload.SnapshotReply;
import io.capstan.replication.pbft.message.Payload.SnapshotRequest;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Serves the state after the batch that a receiver names. If that batch is still to come,
/// execution pauses there until the host has opened a snapshot. The chunks of such a snapshot are
/// the same on all honest replicas.
final class SnapshotSender {
    /// A receiver that has been silent for so long no longer keeps the log from being compacted.
    private static final long IDLE_NANOS = 10_000_000_000L;

    /// Nor does one that would make the log so many times longer than usual.
    private static final int MAX_RETAINED_FACTOR = 64;

    private static final class Receiver {
        final Peer peer;
        @Nullable SnapshotRequest request;
        long requestNanos;
        @Nullable Checkpoint opened;
        long openedNanos;
        long ticket;

        Receiver(Peer peer) {
            this.peer = peer;
        }

        boolean hasOpened(long sequence) {
            return opened != null && opened.sequence() == sequence;
        }
    }

    private final PbftState state;
    private final Execution execution;
    private final Map<ReplicaId, Receiver> receivers = new TreeMap<>();

    SnapshotSender(PbftState state, Execution execution) {
        this.state = state;
        this.execution = execution;
    }

    void on(Peer from, SnapshotRequest request) {
        if (!state.isInitialized()) return;
        Receiver receiver = receivers.computeIfAbsent(from.replica(), _ -> new Receiver(from));
        // Opening is limited, so that a liar cannot push the snapshots of others out.
        boolean isTooSoon =
                receiver.opened != null
                        && !receiver.hasOpened(request.sequence())
                        && state.nanos() - receiver.openedNanos < state.heartbeatNanos;
        if (receiver.ticket != 0 || isTooSoon) return;
        receiver.request = request;
        receiver.requestNanos = state.nanos();
    }

    boolean pausesAfter(long sequence) {
        for (Receiver receiver : receivers.values())
            if (receiver.request != null
                    && receiver.request.sequence() == sequence
                    && !receiver.hasOpened(sequence)) return true;
        return false;
    }

    void advance() {
        if (receivers.isEmpty()) return;
        receivers
                .values()
                .removeIf(receiver ->
                        receiver.ticket == 0 && state.nanos() - receiver.requestNanos > IDLE_NANOS);
        for (Receiver receiver : receivers.values())
            if (receiver.request != null && receiver.ticket == 0) serve(receiver, receiver.request);
    }

    private void serve(Receiver receiver, SnapshotRequest request) {
        Checkpoint position = execution.position();
        if (!receiver.hasOpened(request.sequence())) {
            if (request.number() != 0 || position.sequence() > request.sequence()) {
                miss(receiver, request);
                return;
            }
            if (position.sequence() < request.sequence() || !execution.isSettled()) return;
            receiver.opened = position;
            receiver.openedNanos = state.nanos();
        }
        receiver.ticket =
                state.out.fetch(
                        new FetchRequest.Chunk(
                                Objects.requireNonNull(receiver.opened).index(), request.number()));
    }

    void fetched(long ticket, FetchResult answer) {
        for (Receiver receiver : receivers.values()) {
            SnapshotRequest request = receiver.request;
            Checkpoint opened = receiver.opened;
            if (receiver.ticket != ticket || request == null || opened == null) continue;
            receiver.ticket = 0;
            receiver.request = null;
            if (answer instanceof FetchResult.Chunk(SnapshotChunk chunk)
                    && chunk.index() == opened.index())
                state.send(receiver.peer, SnapshotReply.of(opened, chunk, request.withData()));
            else miss(receiver, request);
        }
    }

    private void miss(Receiver receiver, SnapshotRequest request) {
        receiver.request = null;
        state.send(receiver.peer, new SnapshotMissed(request.sequence()));
    }

    /// Receivers will ask for the entries after this index.
    long neededAfter() {
        long index = Long.MAX_VALUE;
        for (Receiver receiver : receivers.values())
            if (receiver.opened != null) index = Math.min(index, receiver.opened.index());
        return Math.max(
                index,
                execution.applied() - (long) MAX_RETAINED_FACTOR * state.options.retainedEntries());
    }
}
