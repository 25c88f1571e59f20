package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// One request to one register, over as many ballots as it needs.
final class RegisterOperation {
    enum Phase {
        /// Waits for another operation on the same register, or pauses before the next ballot.
        WAITING,
        /// Asks the members for their versions, without a ballot: reads begin this way.
        READING,
        /// Asks for promises.
        PREPARING,
        /// Asks for a version to be accepted.
        ACCEPTING,
        /// Its request is answered.
        DONE
    }

    /// What the operation does.
    sealed interface Purpose {
        record Change(Request request, Command.ConditionalWrite operation) implements Purpose {}

        record Read(RegisterReads.PendingRegisterRead pendingRead) implements Purpose {}
    }

    /// The version that a member holds, and whether it accepted that version as a proposal.
    record HeldVersion(Optional<RowVersion> version, boolean accepted) {}

    final Bytes key;
    final Purpose purpose;

    /// How many members must hold the answer: a majority at least, and more if the request asks for
    /// more.
    final int neededHolders;

    final long deadlineNanos;
    Phase phase = Phase.WAITING;

    /// The number of attempts so far, with and without a ballot.
    int attempts;

    /// The shard's epoch when the current attempt began.
    long epoch;

    /// The current ballot; zero for an attempt without one.
    HybridTime ballot = HybridTime.ZERO;

    /// The highest ballot that another proposer is known to use.
    HybridTime highestSeenBallot = HybridTime.ZERO;

    long wakeAtNanos;

    /// The ticket under which this replica's own promise, then its own copy of the proposal, is
    /// durable.
    long ticket;

    /// The numbers of messages that await an answer.
    final List<Long> correlationIds = new ArrayList<>();

    final SortedMap<ReplicaId, HeldVersion> heldByMember = new TreeMap<>();
    final SortedSet<ReplicaId> acceptedBy = new TreeSet<>();
    final SortedSet<ReplicaId> rejectedBy = new TreeSet<>();

    /// The proposed version; below it, the result for the client and the ballot under which the
    /// value was written.
    Optional<RowVersion> proposal = Optional.empty();

    Result result = Result.WRITTEN;
    HybridTime writtenBallot = HybridTime.ZERO;

    RegisterOperation(Bytes key, Purpose purpose, int neededHolders, long deadlineNanos) {
        this.key = key;
        this.purpose = purpose;
        this.neededHolders = neededHolders;
        this.deadlineNanos = deadlineNanos;
    }

    /// Makes the coordinator look at this operation again after `nanos`, even without an answer.
    void wakeAfter(QuorumState state, long nanos) {
        wakeAtNanos = state.nanos() + nanos;
        state.scheduleTimeout(nanos);
    }

    /// The answer to a failed write. Once it was proposed its outcome is unknown: the next proposer
    /// may find the proposal and complete it.
    NodeOutcome failure(ErrorCode code, String why) {
        return proposal.isEmpty() ? new Refusal(code, why) : new Outcome.Unknown(why);
    }

    void pause() {
        phase = Phase.WAITING;
    }

    void beginAttempt(Phase next, HybridTime with) {
        phase = next;
        ballot = with;
        attempts++;
        heldByMember.clear();
        acceptedBy.clear();
        rejectedBy.clear();
    }

    /// The reported version with the highest ballot.
    Optional<RowVersion> newest() {
        RowVersion newest = null;
        for (HeldVersion each : heldByMember.values())
            if (each.version.isPresent() && (newest == null || each.version.get().wins(newest)))
                newest = each.version.get();
        return Optional.ofNullable(newest);
    }

    /// The members that have accepted the newest version; if there is no version, those that hold
    /// none. If they are a majority, the version is chosen, and no later one was chosen when they
    /// were asked.
    SortedSet<ReplicaId> holdersOfNewest() {
        Optional<HybridTime> newest = newest().map(RowVersion::stamp);
        SortedSet<ReplicaId> agreed = new TreeSet<>();
        heldByMember.forEach((member, its) -> {
            boolean sure = its.accepted || newest.isEmpty();
            if (sure && its.version.map(RowVersion::stamp).equals(newest)) agreed.add(member);
        });
        return agreed;
    }
}
