package io.capstan.node.keys;

import io.capstan.core.Bytes;
import io.capstan.core.attest.Statement;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Counts the answers of a shard's voters to one request, until f+1 are equal.
///
/// Invariant: each voter counts once, with its latest answer, and nobody else counts.
public final class Tally {
    private final Bytes question;
    private final ShardId shard;
    private final List<NodeId> voters;
    private final boolean isAdministrative;
    private final WitnessedLies lies;
    private final SortedMap<NodeId, Vote> votes = new TreeMap<>();

    public Tally(Request request, ShardDescriptor shard, WitnessedLies lies) {
        question = Statement.question(request);
        this.shard = shard.shard();
        voters = Statement.voters(shard);
        isAdministrative = request.operation() instanceof AdminOperation;
        this.lies = lies;
    }

    public List<NodeId> voters() {
        return voters;
    }

    /// Keeps the answers to an earlier attempt, if that asked the same voters the same. A slow
    /// replica may still add to them.
    public Tally continuing(@Nullable Tally earlier) {
        if (earlier == null || !earlier.shard.equals(shard)) return this;
        return earlier.question.equals(question) && earlier.voters.equals(voters) ? earlier : this;
    }

    /// Returns whether it is an answer to this request, and of a voter.
    public boolean add(Vote vote) {
        boolean isVerdict =
                (vote.outcome() instanceof Outcome.Done done && done.shard().equals(shard))
                        || vote.outcome() instanceof Refusal;
        if (!isVerdict
                || !vote.statement().question().equals(question)
                || !voters.contains(vote.voter())) return false;
        votes.put(vote.voter(), vote);
        return true;
    }

    /// The outcome of this vote, if enough others are equal to it.
    public Optional<NodeOutcome> agreement(Vote vote) {
        List<Vote> equal = new ArrayList<>(votes.size());
        for (Vote other : votes.values()) if (areEqual(vote, other)) equal.add(other);
        if (equal.size() < Statement.quorum(voters.size())) return Optional.empty();
        if (!(vote.outcome() instanceof Outcome.Done done)) return Optional.of(vote.outcome());
        if (isAdministrative) return Optional.of(earliest(equal));
        lies.agreed(vote);
        if (equal.size() < votes.size()) votes.values().forEach(lies::check);
        List<NodeId> agreeing = new ArrayList<>(equal.size());
        for (Vote each : equal) agreeing.add(each.voter());
        return Optional.of(
                done.withEvidence(new ReplicaEvidence(agreeing, List.of(), Optional.empty())));
    }

    /// Replicas finish an administrative operation at different positions.
    private boolean areEqual(Vote one, Vote other) {
        if (isAdministrative
                && one.outcome() instanceof Outcome.Done first
                && other.outcome() instanceof Outcome.Done second)
            return first.result().equals(second.result());
        return one.statement().equals(other.statement());
    }

    /// A liar must not put a time of the future into the caller's session.
    private static NodeOutcome earliest(List<Vote> equal) {
        return equal.stream()
                .map(vote -> (Outcome.Done) vote.outcome())
                .min(
                        Comparator.comparing(
                                done -> HybridTime.max(done.stamp(), done.position().time())))
                .orElseThrow();
    }

    /// Whether all have answered that must: the other f may stay silent for ever.
    public boolean isComplete() {
        return votes.size() > voters.size() - Statement.quorum(voters.size());
    }
}
