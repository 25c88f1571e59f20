package io.capstan.replication.log;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.Quorum;
import io.capstan.core.quorum.VoteResult;
import java.util.TreeMap;

/// Counts the votes of one election. All answers are kept, but the quorum counts only those of
/// voters, so a learner's answer decides nothing.
public final class VoteCounter {
    private final TreeMap<ReplicaId, Boolean> answers = new TreeMap<>();

    /// The first answer of a replica stays.
    public void record(ReplicaId from, boolean granted) {
        answers.putIfAbsent(from, granted);
    }

    public VoteResult tally(Quorum quorum) {
        return quorum.voteResult(answers::get);
    }

    @Override
    public String toString() {
        return answers.toString();
    }
}
