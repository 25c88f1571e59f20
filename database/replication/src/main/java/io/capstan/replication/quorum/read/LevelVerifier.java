package io.capstan.replication.quorum.read;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Position;
import io.capstan.core.time.Dot;
import io.capstan.core.time.DotSet;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.replication.quorum.membership.DepartedReplicas;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Verifies that the answers to a read together prove its level.
///
/// - A session level: the replicas hold every mutation that the session has seen in this shard. If
///   the token had to drop positions, they also hold everything that any member coordinated up to
///   the time of those positions.
/// - Causal: in addition, everything that any member coordinated up to the newest time that the
///   session has seen. A value names only its own coordinator's event, but its writer may have seen
///   events of others.
/// - Bounded: everything that any member coordinated until the bound. A member that has answered
///   itself proves this for its own mutations, because every write is also held by its coordinator.
///
/// Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (1994), section 4.
final class LevelVerifier {
    private final QuorumState state;
    private final MutationLog log;

    LevelVerifier(QuorumState state, MutationLog log) {
        this.state = state;
        this.log = log;
    }

    /// Whether the level needs a proof at all.
    static boolean isNeeded(Request request) {
        return switch (request.level()) {
            case Consistency.Eventual _, Consistency.Linearizable _ -> false;
            case Consistency.Bounded _ -> true;
            case Consistency.Causal _, Consistency.ReadYourWrites _, Consistency.MonotonicReads _ ->
                    !request.token().isNone();
        };
    }

    boolean isProven(PendingRead reading) {
        Request request = reading.request;
        if (!isNeeded(request)) return true;
        return switch (request.level()) {
            case Consistency.Bounded bounded ->
                    isProvenByTimeOrAnswer(reading, oldestAllowed(bounded));
            case Consistency.Causal _ ->
                    isProvenByEvents(reading) && isProvenByTime(reading, request.token().seen());
            case Consistency.ReadYourWrites _, Consistency.MonotonicReads _ ->
                    isProvenByEvents(reading)
                            && (request.token().dropped().equals(HybridTime.ZERO)
                                    || isProvenByTime(reading, request.token().dropped()));
            case Consistency.Eventual _, Consistency.Linearizable _ -> true;
        };
    }

    private HybridTime oldestAllowed(Consistency.Bounded bounded) {
        return HybridTime.ofMillis(Math.max(0, latestMillis() - bounded.staleness().toMillis()));
    }

    /// The latest that a member's clock can show now: it may be off by the bound, and so may this
    /// one's.
    private long latestMillis() {
        return state.now.wall().latestMillis() + state.options.maxClockErrorMillis();
    }

    /// Nothing acknowledged longer ago than this is missing in what was answered; empty where a
    /// member has neither answered nor reported a closed timestamp.
    Optional<Duration> staleness(PendingRead reading) {
        if (!holdsDepartedEvents(reading)) return Optional.empty();
        HybridTime complete = HybridTime.MAX;
        for (Member member : state.descriptor.holders()) {
            if (reading.answers.containsKey(member.replica())) continue;
            HybridTime closed =
                    HybridTime.max(
                            reading.completeUntil, reading.frontier.closed(member.replica()));
            if (closed.compareTo(complete) < 0) complete = closed;
        }
        if (complete.equals(HybridTime.ZERO)) return Optional.empty();
        return Optional.of(Duration.ofMillis(Math.max(0, latestMillis() - complete.millis())));
    }

    /// Whether some mutation that the session has seen in this shard is missing in `held`.
    boolean lacksSessionState(PendingRead reading, DotSet held) {
        return seenEvents(reading.request.token()).stream()
                .flatMap(seen -> seen.counts().entrySet().stream())
                .anyMatch(each -> !held.contains(new Dot(each.getKey(), each.getValue())));
    }

    boolean isProvenByEvents(PendingRead reading) {
        Optional<VectorClock> seen = seenEvents(reading.request.token());
        if (seen.isEmpty()) return true;
        boolean held = reading.sessionStateFound || covers(reading, seen.get());
        if (held) state.mark(QuorumMark.PROVEN_BY_EVENTS);
        return held;
    }

    /// Numbers of replicas that have left may have gaps for ever. A mutation that is not held here
    /// may be lost, or belong to a new member, in an epoch that has not reached this replica yet.
    private boolean covers(PendingRead reading, VectorClock seen) {
        VectorClock held = reading.frontier.held();
        for (Map.Entry<WriterIncarnation, Long> each : seen.counts().entrySet()) {
            if (held.count(each.getKey()) >= each.getValue()) continue;
            boolean mayCome =
                    state.isMember(each.getKey().replica())
                            || !log.heldMutations()
                                    .contains(new Dot(each.getKey(), each.getValue()));
            if (mayCome || !holdsDepartedEvents(reading)) return false;
        }
        return true;
    }

    /// Read repair copies a row without its mutation, which may then be lost with its coordinator.
    /// The shard's event stands in for it, or each reader of the row would be told of a loss.
    VectorClock withoutOrphans(VectorClock seen) {
        DotSet held = log.heldMutations();
        if (state.epoch() <= 1 || !DepartedReplicas.isHeld(held, state.epoch())) return seen;
        TreeMap<WriterIncarnation, Long> counts = new TreeMap<>(seen.counts());
        boolean hasOrphans =
                counts.entrySet()
                        .removeIf(each ->
                                !state.isMember(each.getKey().replica())
                                        && log.hasSeen(new Dot(each.getKey(), 1))
                                        && !held.contains(new Dot(each.getKey(), each.getValue())));
        return hasOrphans
                ? new VectorClock(counts)
                        .with(new Dot(DepartedReplicas.SHARD_EVENTS, state.epoch()))
                : seen;
    }

    /// Whether the answers include everything that is left of replicas that are no longer members:
    /// one of them has compared its rows, or all members have answered.
    private boolean holdsDepartedEvents(PendingRead reading) {
        return state.epoch() <= 1
                || reading.frontier.held().count(DepartedReplicas.SHARD_EVENTS) >= state.epoch()
                || reading.answers
                        .keySet()
                        .containsAll(MembershipTransition.caughtUpReplicas(state.descriptor));
    }

    private Optional<VectorClock> seenEvents(SessionToken token) {
        ReadPosition reached = token.positions().get(state.shard());
        return reached != null
                        && reached.position() instanceof Position.SeenEvents(VectorClock seen)
                ? Optional.of(seen)
                : Optional.empty();
    }

    private boolean isProvenByTime(PendingRead reading, HybridTime time) {
        if (!holdsDepartedEvents(reading)) return false;
        for (Member member : state.descriptor.holders())
            if (reading.frontier.closed(member.replica()).compareTo(time) < 0) return false;
        state.mark(QuorumMark.PROVEN_BY_TIME);
        return true;
    }

    /// The answer of a member contains everything that it had acknowledged when it was asked,
    /// whatever its clock says.
    private boolean isProvenByTimeOrAnswer(PendingRead reading, HybridTime time) {
        if (!holdsDepartedEvents(reading)) return false;
        for (Member member : state.descriptor.holders()) {
            boolean itself = reading.answers.containsKey(member.replica());
            boolean closed = reading.frontier.closed(member.replica()).compareTo(time) >= 0;
            if (!itself && !closed) return false;
        }
        state.mark(QuorumMark.PROVEN_BY_TIME);
        return true;
    }
}
