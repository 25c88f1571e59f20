package io.capstan.replication.multiprimary;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.Member;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Progress;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Pull;
import io.capstan.replication.multiprimary.MultiPrimaryMessage.Report;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Tells the other members which writes are here, and asks for theirs in numbered rounds.
///
/// Rounds repeat while a member that is not dead disagrees, or while something here waits for
/// answers. An idle shard sends nothing.
final class Reports {
    static final Timer ROUND = new Timer("round");

    private static final int HEARTBEATS_PER_ROUND = 2;

    private final PrimaryState state;
    private final DeliveryLog log;
    private final MemberProgress members;
    private final SortedMap<ReplicaId, Long> receivedRounds = new TreeMap<>();

    /// For each member that waits for an answer, the index that is to be durable first.
    private final SortedMap<ReplicaId, Long> owedAnswers = new TreeMap<>();

    private long nextRound;
    private long dueNanos = Long.MAX_VALUE;
    private boolean isRequested;

    Reports(PrimaryState state, DeliveryLog log, MemberProgress members) {
        this.state = state;
        this.log = log;
        this.members = members;
        nextRound = state.nextCorrelationId(log.hardState().starts());
    }

    /// Whether this replica accepts no more requests in this epoch, because it is leaving.
    boolean isSealed() {
        return log.hardState().sealedEpoch() == state.epoch()
                || (MembershipTransition.isShrinking(state.descriptor)
                        && !state.descriptor.configuration().voters().contains(state.self));
    }

    /// Why this replica answers no client at present; empty if it does. A new replica could be
    /// removed again without handing over its writes.
    Optional<Refusal> refusalToServe() {
        if (state.isOutdated) return Optional.of(state.outdatedRefusal());
        if (state.isMember() && !state.isCatchingUp() && !isSealed()) return Optional.empty();
        // A copy takes long. After this code, the router asks another replica without a pause.
        ErrorCode code = state.isCatchingUp() ? ErrorCode.LEVEL_UNPROVEN : ErrorCode.SHARD_MOVED;
        String why = state.isCatchingUp() ? " is still copying " : " is giving up its replica of ";
        return Refusal.refused(
                code,
                state.node
                        + why
                        + state.shard()
                        + "; retry, the request will be routed to another node");
    }

    /// Only while [DeliveryLog#mayReport].
    Progress progressFor(ReplicaId member) {
        return new Progress(
                log.held(), log.closedTime(), receivedRounds.getOrDefault(member, 0L), isSealed());
    }

    /// Asks all members at once. Returns a round that begins after this call.
    long requestRound() {
        isRequested = true;
        schedule(0);
        return nextRound;
    }

    /// Makes sure that another round follows.
    void keepAsking() {
        if (dueNanos == Long.MAX_VALUE) schedule(HEARTBEATS_PER_ROUND * state.heartbeatNanos());
    }

    private void schedule(long nanos) {
        if (state.otherMembers.isEmpty() || state.nanos() + nanos >= dueNanos) return;
        dueNanos = state.nanos() + nanos;
        state.schedule(ROUND, nanos);
    }

    boolean isSettled() {
        for (Member member : state.otherMembers)
            if (!members.agrees(member) && !state.isDead(member)) return false;
        return true;
    }

    /// `isAwaited`: even members that agree are to answer. `toSeal`: the members to replace now.
    void timerFired(boolean isAwaited, Collection<Member> toSeal) {
        dueNanos = Long.MAX_VALUE;
        isRequested |= isAwaited;
        if (!log.mayReport()) return;
        for (Member member : state.otherMembers)
            if (!state.isDead(member) && (isRequested || !members.agrees(member)))
                state.send(
                        member,
                        new Report(
                                state.epoch(),
                                progressFor(member.replica()),
                                nextRound,
                                toSeal.contains(member)));
        nextRound = state.nextCorrelationId(log.hardState().starts());
        isRequested = false;
    }

    /// The answer waits for the writes that arrived before the question.
    void roundReceived(Member member, long round) {
        receivedRounds.merge(member.replica(), round, Math::max);
        owedAnswers.putIfAbsent(member.replica(), log.last());
    }

    /// Makes a replica in a later epoch send its descriptor.
    void askForDescriptor(ActorAddress to) {
        state.out.send(to, new Pull(state.epoch(), VersionVector.EMPTY));
    }

    /// Call it after every input.
    void advance() {
        if (dueNanos == Long.MAX_VALUE && isRequested && log.mayReport()) schedule(0);
        if (dueNanos == Long.MAX_VALUE && !isSettled()) keepAsking();
        if (owedAnswers.isEmpty() || !log.mayReport()) return;
        owedAnswers
                .entrySet()
                .removeIf(owed -> {
                    if (owed.getValue() > log.durable()) return false;
                    state.member(owed.getKey())
                            .ifPresent(member ->
                                    state.send(
                                            member,
                                            new Report(
                                                    state.epoch(),
                                                    progressFor(member.replica()),
                                                    0,
                                                    false)));
                    return true;
                });
    }
}
