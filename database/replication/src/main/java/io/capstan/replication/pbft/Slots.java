package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Chain;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.SlotVote;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The replica's own votes above its low watermark: what it has pre-prepared (Q) and prepared (P).
/// They are independent of the log, so a replica that waits for a snapshot still helps to finish a
/// view change.
///
/// Invariants
/// 1. Within a view the head only rises, so a sequence number gets one PREPARE.
/// 2. An element of P is replaced only by one of a later view, until its checkpoint is stable.
///
/// Castro and Liskov (2002), section 4.5.
final class Slots {
    /// The distance from the low to the high watermark, in batches.
    static final int WINDOW = 16;

    /// A replica that is far behind enters no view that would give it more slots.
    static final int MAX_SLOTS = 8 * WINDOW;

    /// Of more batches for one sequence number the oldest is forgotten. That can only delay a view
    /// change.
    private static final int MAX_BATCHES_PER_SLOT = 8;

    /// The end of a chain of batches.
    record Head(long sequence, Bytes digest) {
        static Head of(Checkpoint at) {
            return new Head(at.sequence(), at.digest());
        }
    }

    /// Oldest first.
    private final NavigableMap<Long, List<SlotVote>> prePrepared = new TreeMap<>();

    private final NavigableMap<Long, SlotVote> prepared = new TreeMap<>();
    private Head head;
    private long preparedUpTo;

    Slots(HardState hard) {
        for (SlotVote vote : hard.prePreparedVotes()) votesAt(vote.sequence()).add(vote);
        for (SlotVote vote : hard.preparedVotes()) prepared.put(vote.sequence(), vote);
        head = hard.head();
        preparedUpTo = hard.prepared();
    }

    /// The last batch that is accepted in the present view.
    Head head() {
        return head;
    }

    /// In the present view.
    long preparedUpTo() {
        return preparedUpTo;
    }

    int size() {
        return prePrepared.size();
    }

    void beginView(Head start) {
        head = start;
        preparedUpTo = 0;
    }

    void prePrepare(SlotVote vote) {
        Invariant.check(
                vote.sequence() > head.sequence(),
                "slot %s after %s",
                vote.sequence(),
                head.sequence());
        List<SlotVote> votes = votesAt(vote.sequence());
        votes.removeIf(older -> older.digest().equals(vote.digest()));
        if (votes.size() >= MAX_BATCHES_PER_SLOT)
            votes.remove(isPrepared(votes.getFirst()) ? 1 : 0);
        votes.add(vote);
        head = new Head(vote.sequence(), vote.digest());
    }

    private List<SlotVote> votesAt(long sequence) {
        return prePrepared.computeIfAbsent(sequence, _ -> new ArrayList<>(1));
    }

    private boolean isPrepared(SlotVote vote) {
        SlotVote last = prepared.get(vote.sequence());
        return last != null && last.digest().equals(vote.digest());
    }

    /// A quorum for a batch is also one for its predecessors.
    void prepare(long view, long after, long upTo) {
        for (long sequence = after + 1; sequence <= upTo; sequence++) {
            SlotVote vote = acceptedAt(view, sequence);
            if (vote != null) prepared.put(sequence, vote);
        }
        preparedUpTo = upTo;
    }

    @Nullable SlotVote acceptedAt(long view, long sequence) {
        List<SlotVote> votes = prePrepared.get(sequence);
        return votes != null && votes.getLast().view() == view ? votes.getLast() : null;
    }

    /// The batches after a sequence number that are accepted in this view.
    Chain accepted(long view, long after) {
        List<Bytes> digests = new ArrayList<>();
        for (long sequence = head.sequence(); sequence > after; sequence--) {
            SlotVote vote = acceptedAt(view, sequence);
            if (vote == null) break;
            digests.add(vote.digest());
        }
        return digests.isEmpty()
                ? Chain.EMPTY
                : new Chain(head.sequence() - digests.size() + 1, digests.reversed());
    }

    boolean hasPrePrepared(Batch batch) {
        return prePrepared.getOrDefault(batch.sequence(), List.of()).stream()
                .anyMatch(vote -> vote.digest().equals(batch.digest()));
    }

    List<SlotVote> prePreparedVotes() {
        List<SlotVote> votes = new ArrayList<>();
        prePrepared.values().forEach(votes::addAll);
        return votes;
    }

    List<SlotVote> preparedVotes() {
        return List.copyOf(prepared.values());
    }

    void forgetUpTo(long sequence) {
        prePrepared.headMap(sequence, true).clear();
        prepared.headMap(sequence, true).clear();
    }
}
