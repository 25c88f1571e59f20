package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Checkpoint;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The third phase, and checkpoints.
///
/// A batch is committed, with all its predecessors, if a quorum has sent COMMIT for it in one view,
/// or if f + 1 witnesses call it committed. Every committed batch is a checkpoint. Once a quorum
/// holds it, that is its certificate: it is *stable*, and the watermarks move.
///
/// Castro and Liskov (2002), sections 4.3 (normal case), 4.4 (garbage collection).
final class Commitment {
    /// The most batches that a replica commits beyond its anchor.
    static final int MAX_UNSTABLE = 2 * Slots.WINDOW;

    private final PbftState state;
    private final Batches batches;
    private final Execution execution;

    /// The checkpoint with which the present view began.
    private Slots.@Nullable Head viewStart;

    /// Told of every batch that is committed.
    Consumer<Checkpoint> observer = _ -> {};

    Commitment(PbftState state, Batches batches, Execution execution) {
        this.state = state;
        this.batches = batches;
        this.execution = execution;
    }

    void viewBeginsAt(Slots.Head checkpoint) {
        viewStart = checkpoint;
    }

    /// Commits as far as it can, which is at most up to the end of the epoch.
    void advance() {
        do updateStable();
        while (nextMembers().isEmpty() && !execution.isBacklogged() && commitHighest());
    }

    private boolean commitHighest() {
        long highest = viewStart == null ? 0 : viewStart.sequence();
        for (Peer peer : state.peers.others())
            highest = Math.max(highest, Math.max(peer.committed(), peer.votes.prepared()));
        for (long sequence = Math.min(highest, state.log.anchor().sequence() + MAX_UNSTABLE);
                sequence > state.committed();
                sequence--) {
            Bytes digest = decidedAt(sequence);
            List<Batch> lacking =
                    digest == null ? null : batches.chainTo(new Slots.Head(sequence, digest));
            if (lacking == null || !lacking.stream().allMatch(batches::fitsDisk)) continue;
            lacking.forEach(state::append);
            while (state.committed() < sequence && nextMembers().isEmpty()) commitNext();
            return true;
        }
        return false;
    }

    private @Nullable Bytes decidedAt(long sequence) {
        if (viewStart != null && viewStart.sequence() == sequence) return viewStart.digest();
        for (Peer voter : state.peers.others()) {
            Bytes held = voter.committedAt(sequence);
            if (held != null && state.peers.isWitnessed(peer -> peer.hasCommitted(sequence, held)))
                return held;
            Bytes accepted = voter.votes.accepted().at(sequence);
            if (accepted != null
                    && state.peers.hasQuorum(peer ->
                            peer.commits(state.epoch(), voter.votes.view(), sequence, accepted)))
                return accepted;
        }
        return null;
    }

    void commitNext() {
        BatchLog.Logged next = state.log.commitNext();
        state.mark(PbftMark.BATCH_COMMITTED);
        execution.committed(next);
        observer.accept(next.end());
        if (next.batch().descriptor().isPresent()) state.votesAreDue = true;
    }

    private void updateStable() {
        long lowest = Math.max(state.stable + 1, state.log.anchor().sequence());
        for (long sequence = state.committed(); sequence >= lowest; sequence--) {
            if (!isStable(sequence)) continue;
            state.stable = sequence;
            state.slots.forgetUpTo(sequence);
            // The batch that ends the epoch stays in memory until the next epoch begins.
            state.log.anchorAt(
                    sequence == state.committed() && nextMembers().isPresent()
                            ? sequence - 1
                            : sequence);
            return;
        }
    }

    private boolean isStable(long sequence) {
        return state.peers.hasQuorum(peer -> peer.isSelf || peer.holdsCheckpoint(sequence))
                || state.peers.isWitnessed(peer -> peer.votes.stable() >= sequence);
    }

    private Optional<ShardDescriptor> nextMembers() {
        return state.log.membersAfter(state.committed(), state.epoch());
    }

    /// The committed members whose epoch may begin.
    ///
    /// A replica in the new epoch no longer votes in the old one, and removed replicas are closed.
    /// So it waits until quorums of both hold the change: then everybody finds f + 1 witnesses for
    /// it.
    Optional<ShardDescriptor> dueMembers() {
        return nextMembers()
                .map(Members::of)
                .filter(next -> isHeldByBoth(next) || hasBegunElsewhere(next))
                .map(Members::descriptor);
    }

    private boolean isHeldByBoth(Members next) {
        Predicate<Peer> holds = peer -> peer.committed() >= state.committed();
        return state.stable >= state.committed() && state.peers.count(next, holds) >= next.quorum();
    }

    private boolean hasBegunElsewhere(Members next) {
        return state.peers.witnesses().epoch() >= next.epoch()
                || state.peers.isWitnessed(peer -> peer.votes.epoch() >= next.epoch());
    }
}
