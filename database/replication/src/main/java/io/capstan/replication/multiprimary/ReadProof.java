package io.capstan.replication.multiprimary;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Member;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import java.time.Duration;
import java.util.Optional;

/// Decides whether the writes held here satisfy the level of a read.
///
/// | needed | proof |
/// | --- | --- |
/// | a write that the token names | the version vector covers it; no clock and no other replica |
/// | all writes up to a time | covered reports of all members that are closed at that time |
/// | `bounded` | the same, or the member's answer to a round after the read arrived |
/// | a number of replicas | their answers to such a round |
record ReadProof(PrimaryState state, DeliveryLog log, MemberProgress members) {
    enum Verdict {
        PROVEN,
        /// Writes or reports may still arrive.
        NOT_YET,
        /// The proof needs a member that is dead.
        UNREACHABLE,
        /// A write that the session has made or read exists nowhere any more.
        LOST
    }

    Verdict check(PendingRead read) {
        HybridTime complete = members.completeUntil();
        LatestWrites missing = log.held().missingOf(read.required, state.shard(), complete);
        Verdict verdict = Verdict.PROVEN;
        // A lost write that the session has only inherited is no reason to refuse: its readers
        // would pass it on, and nobody could ever read the shard again.
        for (int i = 0; i < missing.size(); i++)
            if (!isLost(read, missing.replica(i), missing.time(i))) verdict = Verdict.NOT_YET;
        LatestWrites own = log.held().missingOf(read.seen, state.shard(), complete);
        for (int i = 0; i < own.size(); i++)
            if (isLost(read, own.replica(i), own.time(i))) return Verdict.LOST;
        for (Member member : state.otherMembers) {
            if (!needsReport(read, member, missing.untracked())) continue;
            if (state.isDead(member)) return Verdict.UNREACHABLE;
            verdict = Verdict.NOT_YET;
        }
        boolean areEnough =
                state.areEnough(
                        read.request.replicaCount(),
                        member -> members.hasAnswered(member, read.round));
        return areEnough && missing.untracked().equals(HybridTime.ZERO) ? verdict : Verdict.NOT_YET;
    }

    /// For a write that is not held here. An origin that is a member has all its own writes.
    private boolean isLost(PendingRead read, ReplicaId origin, HybridTime time) {
        if (origin.equals(state.self)) return true;
        return state.member(origin)
                .map(member -> members.hasAnswered(member, read.round))
                .orElseGet(() -> !time.isAfter(members.completeUntil()));
    }

    private boolean needsReport(PendingRead read, Member member, HybridTime untracked) {
        HybridTime closed = closedTime(member);
        return untracked.isAfter(closed)
                || (read.oldestAllowed.isAfter(closed) && !members.hasAnswered(member, read.round));
    }

    private HybridTime closedTime(Member member) {
        return HybridTime.max(members.completeUntil(), members.covered(member).closed());
    }

    /// The latest that a member's clock can show now: it may be off by the bound, and so may this
    /// one's.
    long latestMillis() {
        return state.now.wall().latestMillis() + state.options.maxClockErrorMillis();
    }

    /// Nothing acknowledged longer ago than this is missing here; empty if that is unknown.
    Optional<Duration> staleness(PendingRead read) {
        HybridTime complete = HybridTime.MAX;
        for (Member member : state.otherMembers)
            if (!members.hasAnswered(member, read.round))
                complete = HybridTime.min(complete, closedTime(member));
        if (complete.equals(HybridTime.ZERO)) return Optional.empty();
        return Optional.of(Duration.ofMillis(Math.max(0, latestMillis() - complete.millis())));
    }
}
