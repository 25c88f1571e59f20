package io.capstan.replication.multiprimary;

import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Holds back the answer to a request that names more than one replica, until as many hold what it
/// wrote or read. So a later read of enough replicas misses nothing of it.
final class CountedAnswers {
    private record Waiting(
            Request request, Outcome.Done answer, VersionVector writes, long deadlineNanos) {}

    private final PrimaryState state;
    private final MemberProgress members;
    private final Reports reports;
    private final List<Waiting> waiting = new ArrayList<>();

    CountedAnswers(PrimaryState state, MemberProgress members, Reports reports) {
        this.state = state;
        this.members = members;
        this.reports = reports;
    }

    int size() {
        return waiting.size();
    }

    /// `writes` are durable here.
    void answerOnceHeld(Request request, Outcome.Done answer, VersionVector writes) {
        if (PrimaryState.isOne(request.replicaCount()) && state.isMember()) {
            state.out.reply(request.id(), answer);
            return;
        }
        Waiting each = new Waiting(request, answer, writes, state.nanos() + state.timeoutNanos());
        if (finish(each)) return;
        waiting.add(each);
        reports.requestRound();
    }

    /// Call it when reports have arrived or time has passed.
    void advance() {
        waiting.removeIf(this::finish);
    }

    private boolean finish(Waiting each) {
        Predicate<Member> holds = member -> members.heldBy(member).covers(each.writes);
        if (state.isMember() && state.areEnough(each.request.replicaCount(), holds)) {
            ReplicaEvidence evidence =
                    state.evidence(state.selfAnd(holds), each.answer.evidence().staleness());
            // A member that is away may hold all that was read, and have further writes.
            boolean isRead = each.request.operation() instanceof Query;
            state.out.reply(
                    each.request.id(), isRead ? each.answer : each.answer.withEvidence(evidence));
        } else if (!state.isMember() || state.nanos() >= each.deadlineNanos) {
            state.out.reply(each.request.id(), failureOf(each.request));
        } else {
            state.scheduleTimeout(each.deadlineNanos - state.nanos());
            return false;
        }
        return true;
    }

    private NodeOutcome failureOf(Request request) {
        if (request.operation() instanceof Query)
            return state.tooFewReplicas(request.replicaCount());
        if (!state.isMember())
            return new Outcome.Unknown(
                    state.node + " was removed from shard " + state.shard() + " during the write");
        return new Outcome.Unknown(
                "the write to "
                        + state.shard()
                        + " is held by fewer replicas than the "
                        + request.replicaCount()
                        + " that it asks for: "
                        + state.describeLiveness()
                        + ". It will reach the others, unless those that hold it are lost");
    }
}
