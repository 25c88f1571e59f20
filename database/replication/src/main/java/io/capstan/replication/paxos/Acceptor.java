package io.capstan.replication.paxos;

import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.LogMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Phase two at an acceptor: accepts the leader's values, in whatever order their slots arrive.
///
/// Invariants
/// 1. An accepted value is forgotten only for one of a higher ballot in the same slot, for a
///    snapshot that covers it, or after a leader's phase one has shown that it was not committed.
/// 2. An acceptance is reported only once it is durable.
/// 3. A slot is accepted out of order only in the [established][PaxosState#established] ballot, and
///    a configuration never is: who has accepted one has all slots before it.
///
/// Lamport, "Paxos Made Simple" (2001), sections 2.2 and 3.
final class Acceptor {
    /// The most bytes that are accepted ahead of a gap. Each such acceptance writes all of them
    /// again; at the limit the leader is told to go back to the gap.
    private static final int MAX_OUT_OF_ORDER_BYTES = 128 << 10;

    private record DeferredChunk(ActorAddress from, LogMessage.SnapshotRequest request) {}

    private final PaxosReplica replica;
    private final PaxosState state;
    private @Nullable DeferredChunk deferredChunk;

    Acceptor(PaxosReplica replica, PaxosState state) {
        this.replica = replica;
        this.state = state;
    }

    void on(ActorAddress from, LogMessage.AppendRequest accept, long firstSlot) {
        replica.leadership.leaderHeard(from.replica());
        if (replica.snapshotReceiver.isInstalling()) return;
        if (state.uninitialized) {
            reject(from, accept);
            return;
        }
        if (accept.previousIndex() <= accept.commit())
            learn(accept.previousIndex(), accept.previousTerm());
        if (!state.diskLevel.takesDeletions() && !accept.entries().isEmpty()) return;
        if (accept.previousIndex() <= state.verified) {
            acceptInOrder(accept, firstSlot);
        } else if (mayAcceptOutOfOrder(accept.entries())) {
            state.mark(PaxosMark.SLOT_ACCEPTED_OUT_OF_ORDER);
            for (Entry entry : accept.entries()) state.detached.put(entry.index(), inBallot(entry));
            state.store();
        } else {
            reject(from, accept);
            return;
        }
        replica.applier.commitTo(Math.min(accept.commit(), state.verified));
        replica.reads.closed(accept.closed(), accept.closedIndex());
        var accepted =
                new PaxosMessage.Accepted(state.term(), state.verified, acceptedBeyondTheLog());
        state.respond(state.log.ticketCovering(state.verified), from, accepted);
    }

    /// Another replica knows all slots up to `slot` to be chosen, in at most `ballot`. A log that
    /// ends in that ballot or a later one has their values.
    void learn(long slot, long ballot) {
        if (slot <= state.commit || slot > state.log.lastIndex() || state.log.lastTerm() < ballot)
            return;
        state.verified = Math.max(state.verified, slot);
        replica.applier.commitTo(slot);
    }

    private void acceptInOrder(LogMessage.AppendRequest accept, long firstSlot) {
        List<Entry> next = new ArrayList<>(accept.entries().size());
        for (Entry entry : accept.entries())
            if (entry.index() > state.verified) next.add(inBallot(entry));
        if (!state.detached.isEmpty()) addDetachedThatFollow(next);

        boolean changed = !next.isEmpty() && write(next, firstSlot);
        if (state.established < state.term() && state.verified >= firstSlot) {
            state.established = state.term();
            state.detached.values().removeIf(entry -> entry.term() < state.term());
            changed = true;
        }
        if (changed) state.store();
    }

    private void addDetachedThatFollow(List<Entry> next) {
        Entry following = state.detached.get(state.verified + next.size() + 1);
        while (following != null && following.term() == state.term()) {
            state.mark(PaxosMark.GAP_CLOSED);
            next.add(following);
            following = state.detached.get(following.index() + 1);
        }
    }

    /// Writes the slots after the verified ones. Older values in later slots may be chosen, so they
    /// stay accepted. Returns whether the detached slots have changed.
    private boolean write(List<Entry> next, long firstFreeSlot) {
        long last = next.getLast().index();
        boolean changed = false;
        if (state.log.lastIndex() > state.verified) {
            changed = detach(last + 1, Math.min(state.log.lastIndex(), firstFreeSlot - 1));
            replica.appendHandler.truncate(state.verified + 1);
        }
        replica.appendHandler.append(next);
        state.verified = last;
        return state.forgetDetachedInLog() || changed;
    }

    private boolean detach(long first, long last) {
        for (long slot = first; slot <= last; slot++) {
            state.mark(PaxosMark.OLDER_SLOT_KEPT);
            state.detached.put(slot, state.openSlot(slot));
        }
        return first <= last;
    }

    /// The leader sends a chosen slot with the ballot in which it has accepted it itself.
    private Entry inBallot(Entry entry) {
        if (entry.term() == state.term()) return entry;
        return new Entry(entry.index(), state.term(), entry.stamp(), entry.kind(), entry.body());
    }

    private boolean mayAcceptOutOfOrder(List<Entry> entries) {
        if (state.established != state.term() || entries.isEmpty()) return false;
        long bytes = 0;
        for (Entry entry : state.detached.values()) bytes += entry.weight();
        for (Entry entry : entries) {
            if (entry.kind() == Entry.Kind.CONFIGURATION) return false;
            bytes += entry.weight();
        }
        return bytes <= MAX_OUT_OF_ORDER_BYTES;
    }

    private List<SlotRange> acceptedBeyondTheLog() {
        if (state.detached.isEmpty()) return List.of();
        List<SlotRange> ranges = new ArrayList<>();
        for (Entry entry : state.detached.values()) {
            if (entry.term() != state.term()) continue;
            boolean follows = !ranges.isEmpty() && ranges.getLast().last() == entry.index() - 1;
            ranges.add(
                    new SlotRange(
                            follows ? ranges.removeLast().first() : entry.index(), entry.index()));
        }
        return ranges;
    }

    private void reject(ActorAddress from, LogMessage.AppendRequest accept) {
        state.mark(PaxosMark.ACCEPT_REJECTED);
        state.respond(
                0,
                from,
                new LogMessage.AppendRejected(
                        state.term(),
                        accept.previousIndex(),
                        state.verified,
                        state.term(),
                        state.uninitialized));
    }

    /// A snapshot replaces the whole log, also the accepted slots after its own. So these are
    /// detached durably before its last chunk is installed.
    void on(ActorAddress from, LogMessage.SnapshotRequest request) {
        replica.leadership.leaderHeard(from.replica());
        SnapshotChunk chunk = request.chunk();
        if (replica.snapshotReceiver.isInstalling()) return;
        learn(chunk.index(), chunk.term());
        if (chunk.last() && chunk.index() > state.commit) {
            if (detach(chunk.index() + 1, state.log.lastIndex())) {
                replica.appendHandler.truncate(chunk.index() + 1);
                state.store();
            }
            if (!state.areDetachedDurable()) {
                deferredChunk = new DeferredChunk(from, request);
                return;
            }
        }
        replica.snapshotReceiver.on(from, request);
    }

    void recordsDurable() {
        DeferredChunk waiting = deferredChunk;
        if (waiting == null || !state.areDetachedDurable()) return;
        deferredChunk = null;
        if (waiting.request().term() == state.term()) on(waiting.from(), waiting.request());
    }
}
