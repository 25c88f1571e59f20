package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.keys.Lie;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Chain;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.Payload.PrePrepare;
import io.capstan.replication.pbft.message.Payload.Votes;
import io.capstan.replication.pbft.message.SlotVote;
import java.util.ArrayDeque;
import java.util.List;

/// Sends the replica's votes once they are durable, and repeats whatever a peer seems to lack.
///
/// That a batch is committed is not urgent: it travels with the votes for the next batch, or with
/// the next heartbeat.
final class VoteExchange {
    private record Pending(long ticket, Votes votes) {}

    private final PbftState state;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private Votes last = Peer.SILENT;
    private long lastTicket;
    private long ticketAtHeartbeat;
    private long repeatedNanos;
    private long headWhenRepeated;

    VoteExchange(PbftState state) {
        this.state = state;
    }

    void on(Peer from, Votes votes) {
        from.voted(votes, state.nanos(), 4 * state.timeoutNanos());
        from.wantsVotes |= votes.asks();
        Checkpoint own = state.log.committed();
        Bytes theirs = votes.committed().at(own.sequence());
        if (theirs != null && !theirs.equals(own.digest()))
            state.accuse(from.replica(), Lie.INVALID_MESSAGE);
    }

    /// A removed replica may need these votes to leave its last epoch.
    void answerStranger(ActorAddress stranger) {
        state.send(lastTicket, List.of(new Peer(stranger, false)), last);
    }

    void persisted() {
        while (!pending.isEmpty() && state.isDurable(pending.element().ticket()))
            state.peers.self().votes = pending.remove().votes();
    }

    void advance() {
        if (state.votesAreDue || state.committed() - last.committed().last() > Slots.WINDOW / 4)
            publish();
        for (Peer peer : state.peers.others()) {
            if (peer.wantsVotes) state.send(lastTicket, List.of(peer), last);
            peer.wantsVotes = false;
        }
    }

    /// The votes that were last cast leave when this is durable.
    long lastTicket() {
        return lastTicket;
    }

    /// Returns the ticket after which the replica's present state is durable.
    long publish() {
        state.votesAreDue = false;
        Votes votes = current();
        if (votes.equals(last)) return lastTicket;
        last = votes;
        lastTicket = state.persist();
        pending.add(new Pending(lastTicket, votes));
        state.send(lastTicket, state.peers.others(), votes);
        for (Peer peer : state.peers.others()) peer.wantsVotes = false;
        return lastTicket;
    }

    private Votes current() {
        if (!state.isInitialized()) return Peer.SILENT;
        Chain accepted =
                state.active ? state.slots.accepted(state.view, state.committed()) : Chain.EMPTY;
        return new Votes(
                state.epoch(),
                state.view,
                state.active,
                state.stable,
                state.log.committedChain(),
                accepted,
                state.active ? state.slots.preparedUpTo() : 0,
                false);
    }

    /// Whether a peer that may be alive is not known to be where this replica is.
    boolean hasDifferingPeer() {
        for (Peer peer : state.peers.others()) if (differs(peer)) return true;
        return false;
    }

    private boolean differs(Peer peer) {
        Votes theirs = peer.votes;
        return !state.isDead(peer)
                && (theirs.epoch() != state.epoch()
                        || theirs.view() != state.view
                        || theirs.active() != state.active
                        || theirs.committed().last() != state.committed());
    }

    boolean hasUnsentCommit() {
        return state.isInitialized() && last.committed().last() != state.committed();
    }

    /// Peers are asked only after a heartbeat without new votes, since theirs are mostly on the
    /// way.
    void heartbeat() {
        if (hasUnsentCommit()) publish();
        if (lastTicket == ticketAtHeartbeat) {
            boolean isStalled = state.slots.head().sequence() > state.committed();
            state.send(
                    lastTicket,
                    state.peers.others().stream()
                            .filter(peer -> isStalled || differs(peer))
                            .toList(),
                    last.asking());
        }
        ticketAtHeartbeat = lastTicket;
        if (state.leads() && state.nanos() - repeatedNanos >= 2 * state.heartbeatNanos)
            repeatProposals();
    }

    private void repeatProposals() {
        long upTo = Math.min(headWhenRepeated, state.slots.head().sequence());
        for (long sequence = state.committed() + 1;
                sequence <= Math.min(upTo, state.log.last().sequence());
                sequence++) {
            SlotVote vote = state.slots.acceptedAt(state.view, sequence);
            Batch batch = vote == null ? null : state.log.find(sequence, vote.digest());
            if (batch == null) continue;
            List<Peer> lacking = state.peers.otherVoters();
            lacking.removeIf(peer ->
                    state.isDead(peer)
                            || peer.prepares(
                                    state.epoch(), state.view, batch.sequence(), batch.digest()));
            state.send(state.viewTicket, lacking, new PrePrepare(state.epoch(), state.view, batch));
        }
        repeatedNanos = state.nanos();
        headWhenRepeated = state.slots.head().sequence();
    }
}
