package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.keys.Lie;
import io.capstan.replication.pbft.message.Payload.NewView;
import io.capstan.replication.pbft.message.Payload.ViewChange;
import io.capstan.replication.pbft.message.SlotVote;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Leads from one view to the next: every voter sends all others a signed report of its votes, and
/// the new primary passes enough of them on for everybody to derive the [ViewStart]. Signatures are
/// slow, so a backup checks only those of reports that it has not got from their authors.
///
/// Invariant: after its report a replica votes in no earlier view, also after a restart.
final class ViewChanges {
    private final PbftState state;
    private final VoteExchange exchange;
    private final Commitment commitment;
    private final Runnable viewLeft;
    private @Nullable ViewChange own;

    /// At the primary, for backups that have missed it.
    private @Nullable NewView newView;

    ViewChanges(PbftState state, VoteExchange exchange, Commitment commitment, Runnable viewLeft) {
        this.state = state;
        this.exchange = exchange;
        this.commitment = commitment;
        this.viewLeft = viewLeft;
    }

    void on(Peer from, ViewChange message) {
        if (!message.replica().equals(from.replica())) {
            state.accuse(from.replica(), Lie.INVALID_MESSAGE);
        } else if (isAwaited(message.epoch(), message.view()) && !message.equals(from.viewChange)) {
            from.viewChange = message;
            from.isViewChangeVerified = false;
        }
    }

    void on(Peer from, NewView message) {
        if (isAwaited(message.epoch(), message.view())
                && from.replica().equals(state.members().primaryOf(message.view())))
            from.newView = message;
    }

    private boolean isAwaited(long epoch, long view) {
        return state.isVoter()
                && epoch == state.epoch()
                && (view > state.view || (view == state.view && !state.active));
    }

    /// A learner only follows the views of the voters.
    void leaveFor(long view) {
        leave(view);
        state.active = !state.isVoter();
        if (state.active) return;
        state.mark(PbftMark.VIEW_CHANGE_STARTED);
        state.trace("view-change", "view=" + view);
        report();
    }

    private void leave(long view) {
        state.view = view;
        state.active = false;
        state.restartedInView = false;
        state.viewSinceNanos = state.nanos();
        state.failedViews++;
        state.votesAreDue = true;
        state.slots.beginView(Slots.Head.of(state.log.committed()));
        viewLeft.run();
    }

    /// A checkpoint that has become stable since changes the report.
    private void report() {
        ViewChange unsigned =
                new ViewChange(
                        state.epoch(),
                        state.view,
                        state.self,
                        state.stable,
                        state.log.committedChain(),
                        state.slots.prePreparedVotes(),
                        state.slots.preparedVotes(),
                        Bytes.EMPTY);
        Peer primary = state.primaryPeer();
        if (state.isPrimary()) {
            // Its own report needs no signature: the MAC of the new view covers it.
            own = unsigned;
        } else if (primary != null) {
            boolean isNew = own == null || !own.withSignature(Bytes.EMPTY).equals(unsigned);
            if (isNew) own = state.authenticator.sign(unsigned).orElse(null);
            ViewChange signed = own;
            if (signed != null)
                state.send(
                        exchange.publish(),
                        isNew ? state.peers.otherVoters() : List.of(primary),
                        signed);
        }
    }

    void heartbeat() {
        if (!state.active && state.isVoter()) report();
        NewView sent = newView;
        if (sent == null || sent.view() != state.view || !state.leads()) return;
        List<Peer> waiting = state.peers.otherVoters();
        waiting.removeIf(peer ->
                state.isDead(peer)
                        || peer.votes.view() > state.view
                        || peer.isIn(state.epoch(), state.view));
        if (!waiting.isEmpty()) state.send(state.viewTicket, waiting, sent);
    }

    void advance() {
        for (Peer peer : state.peers.others()) {
            NewView received = peer.newView;
            peer.newView = null;
            if (received != null && isAwaited(received.epoch(), received.view()))
                check(peer, received);
        }
        if (!state.active && state.isPrimary()) lead();
    }

    // ------------------------------------------------------------------ the new primary

    private void lead() {
        ViewChange first = own;
        List<Peer> reporting = state.peers.otherVoters();
        reporting.removeIf(peer -> peer.viewChange == null || !isOf(peer.viewChange, state.view));
        if (first == null
                || !isOf(first, state.view)
                || reporting.size() + 1 < state.members().quorum()) return;
        List<ViewChange> reports = new ArrayList<>(List.of(first));
        for (Peer peer : reporting) {
            ViewChange report = Objects.requireNonNull(peer.viewChange);
            peer.isViewChangeVerified = peer.isViewChangeVerified || verify(peer, report);
            if (!peer.isViewChangeVerified) continue;
            reports.add(report);
            Optional<ViewStart> start = decide(reports);
            if (start.isEmpty() || !enter(start.get())) continue;
            NewView message = new NewView(state.epoch(), state.view, reports);
            newView = message;
            state.send(state.viewTicket, state.peers.otherVoters(), message);
            return;
        }
    }

    // ------------------------------------------------------------------ backups

    private void check(Peer primary, NewView message) {
        if (state.nanos() < primary.noSignaturesUntilNanos) return;
        List<ViewChange> reports = message.viewChanges();
        boolean isWellFormed =
                reports.stream()
                                .allMatch(report ->
                                        isOf(report, message.view())
                                                && state.members().isVoter(report.replica()))
                        && reports.stream().map(ViewChange::replica).distinct().count()
                                == reports.size();
        Optional<ViewStart> start = isWellFormed ? decide(reports) : Optional.empty();
        if (start.isEmpty()) {
            state.accuse(primary.replica(), Lie.INVALID_MESSAGE);
            primary.noSignaturesUntilNanos = state.nanos() + state.heartbeatNanos;
        } else if (reports.stream()
                .allMatch(report -> isFromAuthor(report, primary) || verify(primary, report))) {
            if (message.view() > state.view) leave(message.view());
            enter(start.get());
        }
    }

    /// Whether a MAC has proven it already.
    private boolean isFromAuthor(ViewChange report, Peer primary) {
        Peer author = state.peers.of(report.replica());
        return author == primary
                || (author != null && report.equals(author.isSelf ? own : author.viewChange));
    }

    // ------------------------------------------------------------------ both

    private boolean isOf(ViewChange report, long view) {
        return report.epoch() == state.epoch() && report.view() == view;
    }

    /// A failure is no proof of a lie, since the signer's key may not have arrived here.
    private boolean verify(Peer sender, ViewChange report) {
        if (state.nanos() < sender.noSignaturesUntilNanos) return false;
        if (state.authenticator.isSignedBy(state.members().nodeOf(report.replica()), report))
            return true;
        sender.noSignaturesUntilNanos = state.nanos() + state.heartbeatNanos;
        return false;
    }

    private Optional<ViewStart> decide(List<ViewChange> reports) {
        return ViewStart.decide(reports, state.members().quorum(), state.members().weakQuorum());
    }

    /// Accepts the chosen batches by their digests; those who pre-prepared them first still hold
    /// them.
    private boolean enter(ViewStart start) {
        if (state.slots.size() + start.batches().size() > Slots.MAX_SLOTS) return false;
        boolean isAhead = start.checkpoint().sequence() > state.committed();
        state.slots.beginView(isAhead ? start.checkpoint() : Slots.Head.of(state.log.committed()));
        for (SlotVote batch : start.batches())
            if (batch.sequence() > state.committed())
                state.slots.prePrepare(batch.inView(state.view));
        commitment.viewBeginsAt(start.checkpoint());
        state.active = true;
        state.viewSinceNanos = state.nanos();
        state.viewTicket = exchange.publish();
        state.mark(
                start.batches().isEmpty()
                        ? PbftMark.VIEW_ENTERED
                        : PbftMark.VIEW_KEPT_PREPARED_BATCH);
        state.trace(
                "new-view",
                "view="
                        + state.view
                        + " checkpoint="
                        + start.checkpoint().sequence()
                        + " batches="
                        + start.batches().size());
        return true;
    }
}
