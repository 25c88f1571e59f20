package io.capstan.replication.log;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.log.SnapshotChunk;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Receives a snapshot: accepts the chunks of one transfer in order. With the last chunk the host
/// switches to the new state.
///
/// Invariants
/// 1. A snapshot that is not newer than what is committed here is never installed; one that the log
///    already reaches only advances the commit index. For a replica without state, even the initial
///    state at index 0 is newer.
/// 2. Chunks of two transfers never mix, not even over a restart. The transfer's id is added to the
///    hard state once its first chunk is durable, and an older id is removed durably before the
///    first chunk of another transfer is installed.
/// 3. From the last chunk until the host has switched, nothing is appended and no election is
///    started.
///
/// Raft thesis 5.3 (figure 5.3).
public final class SnapshotReceiver {
    /// After so many chunks, or `maxInflightBytes`, it answers none until the store has taken them.
    /// So at most these and the sender's window wait in memory.
    private static final int CHUNKS_PER_PAUSE = 4;

    private record Pause(long ticket, ActorAddress from, long stream) {}

    private record DeferredChunk(
            ActorAddress from, LogMessage.SnapshotRequest request, long ticket) {}

    private record PendingInstall(SnapshotChunk chunk, HybridTime floor, ActorAddress from) {}

    private final LogState state;
    private final Applier applier;
    private final ObjLongConsumer<ActorAddress> acknowledge;
    private long stream;
    private int next;
    private long firstTicket;
    private long lastTicket;
    private long bytesSincePause;
    private boolean resumed;
    private final long resumedAt;
    private @Nullable DeferredChunk deferredChunk;
    private @Nullable PendingInstall pendingInstall;
    private @Nullable Pause pause;

    /// `acknowledge` tells the sender that everything up to an index is here.
    public SnapshotReceiver(
            LogState state,
            Applier applier,
            RecoveredState recovered,
            ObjLongConsumer<ActorAddress> acknowledge) {
        this.state = state;
        this.applier = applier;
        this.acknowledge = acknowledge;
        boolean begun = state.hard.stream() != 0 && recovered.partialSnapshot().isPresent();
        stream = begun ? state.hard.stream() : 0;
        resumed = begun;
        next = begun ? recovered.partialSnapshot().map(SnapshotChunk::number).orElse(-1) + 1 : 0;
        resumedAt = recovered.partialSnapshot().map(SnapshotChunk::index).orElse(0L);
    }

    /// Whether the host has the last chunk but has not switched to the new state yet.
    public boolean isInstalling() {
        return pendingInstall != null;
    }

    public void on(ActorAddress from, LogMessage.SnapshotRequest request) {
        if (pendingInstall != null || deferredChunk != null) return;
        SnapshotChunk chunk = request.chunk();
        if (isOld(chunk)) {
            state.mark(LogMark.SNAPSHOT_REFUSED_OLD);
            long known = Math.max(state.commit, Math.min(chunk.index(), state.log.lastIndex()));
            state.verified = Math.max(state.verified, known);
            applier.commitTo(known);
            acknowledge.accept(from, known);
        } else if (request.stream() == stream && continuesStream(chunk)) {
            accept(from, request);
        } else if (chunk.number() != 0) {
            answer(from, request.stream(), 0);
        } else {
            beginStream(from, request);
        }
    }

    /// Whether everything in the snapshot is here already.
    private boolean isOld(SnapshotChunk chunk) {
        if (state.uninitialized) return false;
        return chunk.index() <= state.commit || state.log.termAt(chunk.index()) == chunk.term();
    }

    /// Whether the chunk continues the transfer. After a restart, the chunks found may belong to an
    /// older snapshot than the stored id, because the store can lose a first chunk that the log
    /// knows of. Then the transfer starts again.
    private boolean continuesStream(SnapshotChunk chunk) {
        if (!resumed || chunk.index() == resumedAt) return true;
        stream = 0;
        return false;
    }

    /// Another transfer begins: first the old id must be removed durably.
    private void beginStream(ActorAddress from, LogMessage.SnapshotRequest request) {
        stream = request.stream();
        next = 0;
        resumed = false;
        pause = null;
        if (state.hard.stream() == 0) {
            accept(from, request);
            return;
        }
        long ticket = state.persist(state.hard.withStream(0, HybridTime.ZERO));
        deferredChunk = new DeferredChunk(from, request, ticket);
    }

    private void accept(ActorAddress from, LogMessage.SnapshotRequest request) {
        SnapshotChunk chunk = request.chunk();
        if (chunk.number() != next) {
            if (pause == null) answerInOrder(from);
            return;
        }
        if (resumed) state.mark(LogMark.SNAPSHOT_RESUMED);
        if (chunk.last()) {
            // Written before the host resets the log: the timestamps of this leader's later entries
            // must be above those that the snapshot covers.
            state.persist(state.hard.withStream(0, request.floor()));
            pendingInstall = new PendingInstall(chunk, request.floor(), from);
            stream = 0;
        }
        long ticket = state.out.installChunk(chunk);
        next++;
        if (chunk.last()) return;
        if (chunk.number() == 0) firstTicket = ticket;
        lastTicket = ticket;
        if (pause != null) return;
        bytesSincePause += chunk.data().length();
        if (next % CHUNKS_PER_PAUSE == 0 || bytesSincePause >= state.options.maxInflightBytes())
            awaitStore(from);
        else answerInOrder(from);
    }

    private void awaitStore(ActorAddress from) {
        state.mark(LogMark.SNAPSHOT_AWAITED_STORE);
        bytesSincePause = 0;
        pause = new Pause(state.out.fetch(new FetchRequest.StoredChunks()), from, stream);
    }

    /// Returns whether the ticket was ours.
    public boolean fetched(long ticket) {
        Pause over = pause;
        if (over == null || over.ticket != ticket) return false;
        pause = null;
        if (over.stream == stream) answerInOrder(over.from);
        return true;
    }

    /// An answer that overtook earlier ones would make the sender go back.
    private void answerInOrder(ActorAddress to) {
        state.respond(lastTicket, to, new LogMessage.SnapshotResponse(state.term(), stream, next));
    }

    private void answer(ActorAddress to, long asked, int nextChunk) {
        state.respond(0, to, new LogMessage.SnapshotResponse(state.term(), asked, nextChunk));
    }

    /// Something became durable: perhaps the removal of the old transfer's id, or the first chunk
    /// of the new one.
    public void persisted(BiConsumer<ActorAddress, LogMessage.SnapshotRequest> receiveAgain) {
        DeferredChunk waiting = deferredChunk;
        if (waiting != null && state.isDurable(waiting.ticket())) {
            deferredChunk = null;
            if (waiting.request().term() == state.term())
                receiveAgain.accept(waiting.from(), waiting.request());
        }
        if (firstTicket != 0 && state.isDurable(firstTicket)) {
            firstTicket = 0;
            if (stream != 0) state.persist(state.hard.withStream(stream, HybridTime.ZERO));
        }
    }

    /// The host has applied everything up to `index`. Returns whether it did so by switching to the
    /// snapshot.
    public boolean applied(long index) {
        PendingInstall done = pendingInstall;
        if (done == null || index < done.chunk().index()) return false;
        pendingInstall = null;
        SnapshotChunk chunk = done.chunk();
        state.mark(LogMark.SNAPSHOT_INSTALLED);
        state.log.reset(chunk.index(), chunk.term(), done.floor());
        state.configurations.reset(chunk.index(), chunk.descriptor());
        state.commit = chunk.index();
        state.submitted = chunk.index();
        state.applied = chunk.index();
        state.verified = chunk.index();
        state.uninitialized = false;
        state.trace("snapshot-installed", "index=" + chunk.index());
        state.out.publish(new ActorEvent.DescriptorInForce(chunk.descriptor(), true));
        applier.reset();
        acknowledge.accept(done.from(), chunk.index());
        return true;
    }
}
