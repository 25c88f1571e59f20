package io.capstan.replication.paxos;

import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.Entry;
import io.capstan.replication.log.ElectionTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Phase one at an acceptor: promises a ballot, and reports what it has accepted, page by page.
///
/// Invariants
/// 1. A ballot is promised to one proposer only, and the promise is sent once it is durable.
/// 2. A replica that is bound to a leader by a lease promises nothing, unless that leader asked for
///    it.
/// 3. A proposer need not be up to date. It is turned away only if it lacks chosen slots that are
///    no longer in memory here; then this replica is the better proposer.
///
/// Lamport, "Paxos Made Simple" (2001), section 3.
final class Promises {
    private final PaxosReplica replica;
    private final PaxosState state;
    private boolean turnedAway;

    /// A proposer is reading the promise page by page until then. Other proposers would interrupt
    /// each other for ever if that takes longer than their timeouts.
    private OptionalLong pagingUntilNanos = OptionalLong.empty();

    Promises(PaxosReplica replica, PaxosState state) {
        this.replica = replica;
        this.state = state;
    }

    /// Whether a proposer was too far behind since the last call.
    boolean takeTurnedAway() {
        boolean was = turnedAway;
        turnedAway = false;
        return was;
    }

    void on(ActorAddress from, PaxosMessage.PreVote request) {
        boolean free =
                request.term() >= state.term()
                        && !replica.electionTimer.isBoundToLeader()
                        && !isPaging();
        boolean hasChosen =
                request.lastSlot() >= state.commit
                        && request.lastBallot() >= state.log.termAt(state.commit);
        boolean canCatchUp = hasChosen || canReportFrom(request.commit() + 1);
        if (free && !canCatchUp) {
            state.mark(PaxosMark.PROPOSER_TOO_FAR_BEHIND);
            turnedAway = true;
        }
        state.respond(
                0,
                from,
                new PaxosMessage.PreVoteResponse(
                        state.term(), request.term() + 1, free && canCatchUp));
    }

    private boolean isPaging() {
        return pagingUntilNanos.isPresent() && state.nanos() - pagingUntilNanos.getAsLong() < 0;
    }

    private boolean canReportFrom(long slot) {
        return slot > state.commit || state.log.isCached(slot);
    }

    void on(ActorAddress from, PaxosMessage.Prepare prepare) {
        ElectionTimer timer = replica.electionTimer;
        if (timer.hasJustRestarted() || (!prepare.transfer() && timer.isBoundToLeader())) {
            state.mark(PaxosMark.PREPARE_IGNORED_UNDER_LEASE);
            return;
        }
        if (prepare.term() > state.term())
            replica.leadership.follow(prepare.term(), ReplicaId.NONE);
        boolean free = state.hard.vote().isNone() || state.hard.vote().equals(from.replica());
        if (prepare.term() < state.term() || !free || !state.leader().isNone()) {
            state.mark(PaxosMark.PREPARE_REFUSED);
            state.respond(0, from, new PaxosMessage.PreVoteResponse(state.term(), 0, false));
            return;
        }

        if (state.hard.vote().isNone())
            state.persist(state.hard.withVote(state.term(), from.replica()));
        boolean complete = canReportFrom(prepare.fromSlot());
        if (complete) timer.candidateHeard();
        long first = complete ? prepare.fromSlot() : state.commit + 1;
        PaxosMessage.Promise page =
                report(first, state.options.maxAppendEntries(), state.options.maxAppendBytes());
        if (complete && page.more())
            pagingUntilNanos = OptionalLong.of(state.nanos() + state.electionTimeoutNanos);
        // The promise was written after everything that it reports.
        state.respond(0, from, page);
    }

    /// What is accepted from `first` on, within these limits, but at least one slot if there is
    /// any.
    PaxosMessage.Promise report(long first, int maxSlots, long maxBytes) {
        List<Entry> slots = new ArrayList<>();
        long bytes = 0;
        Entry next = acceptedFrom(first);
        while (next != null) {
            bytes += next.weight();
            if (!slots.isEmpty() && (slots.size() >= maxSlots || bytes > maxBytes)) break;
            slots.add(next);
            next = acceptedFrom(next.index() + 1);
        }
        return new PaxosMessage.Promise(
                state.term(),
                state.commit,
                state.log.termAt(state.commit),
                state.established,
                first,
                slots,
                next != null);
    }

    private @Nullable Entry acceptedFrom(long slot) {
        if (slot <= state.log.lastIndex()) return state.openSlot(slot);
        Map.Entry<Long, Entry> next = state.detached.ceilingEntry(slot);
        return next == null ? null : next.getValue();
    }
}
