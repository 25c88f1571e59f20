package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.keys.Lie;
import io.capstan.core.wire.CommandCodec;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Payload.BatchRequest;
import io.capstan.replication.pbft.message.Payload.PrePrepare;
import io.capstan.replication.pbft.message.SlotVote;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds batches by their digests, wherever the replica has them, and moves whole chains of them
/// into the log. It also holds the batches that are not there yet: the primary's proposals, and
/// those fetched from peers.
final class Batches {
    /// Further proposals are dropped; the primary sends them again.
    private static final long MAX_PROPOSED_BYTES = 2L * Batch.MAX_BYTES;

    private final PbftState state;
    private final NavigableMap<Long, Batch> proposed = new TreeMap<>();
    private final NavigableMap<Long, Batch> fetched = new TreeMap<>();
    private @Nullable BatchRequest missing;

    Batches(PbftState state) {
        this.state = state;
    }

    void on(Peer from, PrePrepare message) {
        if (message.epoch() != state.epoch()
                || message.view() != state.view
                || !from.replica().equals(state.primary())) return;
        Batch batch = message.batch();
        long sequence = batch.sequence();
        Batch earlier = proposed.get(sequence);
        SlotVote accepted = state.slots.acceptedAt(state.view, sequence);
        if ((earlier != null && !earlier.equals(batch))
                || (accepted != null && !accepted.digest().equals(batch.digest())))
            state.accuse(from.replica(), Lie.EQUIVOCATION);
        else if (sequence > state.committed()
                && sequence <= state.committed() + Slots.WINDOW
                && proposedBytes() < MAX_PROPOSED_BYTES) proposed.put(sequence, batch);
    }

    private long proposedBytes() {
        long bytes = 0;
        for (Batch batch : proposed.values()) bytes += batch.weight();
        return bytes;
    }

    @Nullable Batch proposedAt(long sequence) {
        return proposed.get(sequence);
    }

    /// An honest replica accepts only what the primary has sent. So the primary has equivocated if
    /// it, or f + 1 others, have accepted something else than it sent here.
    void compareProposals() {
        for (Batch batch : proposed.values()) {
            Predicate<Peer> differs =
                    peer ->
                            peer.isIn(state.epoch(), state.view)
                                    && peer.votes.accepted().at(batch.sequence()) != null
                                    && !peer.votes.accepted().has(batch.sequence(), batch.digest());
            Peer primary = state.primaryPeer();
            if ((primary != null && differs.test(primary))
                    || state.peers.countVoters(differs) >= state.members().weakQuorum())
                state.accuse(state.primary(), Lie.EQUIVOCATION);
        }
    }

    /// The caller has asked for it by its digest.
    void addFetched(Batch batch) {
        state.mark(PbftMark.BATCH_FETCHED);
        fetched.put(batch.sequence(), batch);
    }

    /// The batch that last kept a chain out of the log.
    @Nullable BatchRequest takeMissing() {
        BatchRequest wanted = missing;
        missing = null;
        return wanted;
    }

    /// The batches that the log lacks to end with this one, in their order. Null if one of them is
    /// missing, or if they do not continue what is committed.
    @Nullable List<Batch> chainTo(Slots.Head head) {
        if (head.sequence() > state.log.anchor().sequence() + Commitment.MAX_UNSTABLE) return null;
        List<Batch> chain = new ArrayList<>();
        Bytes digest = head.digest();
        for (long sequence = head.sequence(); !state.log.holds(sequence, digest); sequence--) {
            if (sequence <= state.committed()) return null;
            Batch batch = find(sequence, digest);
            if (batch == null) {
                missing = new BatchRequest(sequence, digest);
                return null;
            }
            chain.add(batch);
            digest = batch.parent();
        }
        return chain.reversed();
    }

    private @Nullable Batch find(long sequence, Bytes digest) {
        for (Map<Long, Batch> held : List.of(proposed, fetched)) {
            Batch batch = held.get(sequence);
            if (batch != null && batch.digest().equals(digest)) return batch;
        }
        for (Peer peer : state.peers.others()) {
            long place = sequence - peer.history.digests().first();
            List<Batch> sent = peer.history.batches();
            if (place >= 0 && place < sent.size() && sent.get((int) place).digest().equals(digest))
                return sent.get((int) place);
        }
        return state.log.find(sequence, digest);
    }

    /// A full disk takes only what frees space, and what a view began with: else nothing could be
    /// deleted until that is committed.
    boolean fitsDisk(Batch batch) {
        if (!state.diskLevel.isFull()) return true;
        if (state.slots.hasPrePrepared(batch)) return state.diskLevel.takesDeletions();
        return batch.commands().stream()
                .allMatch(command -> state.diskLevel.takes(CommandCodec.INSTANCE.decode(command)));
    }

    void forgetCommitted() {
        proposed.headMap(state.committed(), true).clear();
        fetched.headMap(state.committed(), true).clear();
    }

    void forgetView() {
        proposed.clear();
        fetched.clear();
    }
}
