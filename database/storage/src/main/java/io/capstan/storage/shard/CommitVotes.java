package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitVote;
import io.capstan.core.wire.CommitVoteCodecs;
import io.capstan.core.wire.TransactionCodecs;
import io.capstan.core.wire.WireReader;
import io.capstan.kernel.port.KvBatch;
import java.util.Optional;
import java.util.TreeMap;

/// The votes of a shard in three-phase commits that it has not finished. They are records of their
/// own, so that a ballot does not write the prepared rows again.
///
/// Invariant: an attempt has a vote only while it has a prepared part. So a shard with a vote
/// neither splits nor is merged into another, and no vote ever moves.
public final class CommitVotes {
    private final RecordSection section;
    private final TreeMap<Attempt, CommitVote> byAttempt = new TreeMap<>();

    CommitVotes(RecordSection section) {
        this.section = section;
    }

    void load() {
        section.forEachStored(stored -> {
            WireReader in = new WireReader(stored);
            byAttempt.put(TransactionCodecs.ATTEMPT.read(in), CommitVoteCodecs.VOTE.read(in));
        });
    }

    public Optional<CommitVote> of(Attempt attempt) {
        return Optional.ofNullable(byAttempt.get(attempt));
    }

    /// The attempt itself if it has a vote; for [Attempt#all], the last one that has.
    public Optional<Attempt> votedAttempt(Attempt asked) {
        Attempt found = byAttempt.floorKey(asked);
        return found != null
                        && (asked.equals(found) || asked.equals(Attempt.all(found.transaction())))
                ? Optional.of(found)
                : Optional.empty();
    }

    void put(Attempt attempt, CommitVote vote) {
        if (vote.equals(byAttempt.put(attempt, vote))) return;
        Bytes key = TransactionCodecs.ATTEMPT.encode(attempt);
        section.put(key, key.concat(CommitVoteCodecs.VOTE.encode(vote)));
    }

    void remove(Attempt attempt) {
        if (byAttempt.remove(attempt) != null)
            section.delete(TransactionCodecs.ATTEMPT.encode(attempt));
    }

    void drainTo(KvBatch batch) {
        section.drainTo(batch);
    }

    boolean isEmpty() {
        return byAttempt.isEmpty();
    }
}
