package io.capstan.replication.multiprimary;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.Member;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.protocol.ReplicaContext;
import io.capstan.replication.merge.ReplicaState;
import io.capstan.replication.merge.SiblingMark;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// The state that all parts of a replica share.
final class PrimaryState extends ReplicaState<MultiPrimaryMessage> {
    private final EnumSet<MultiPrimaryMark> marked = EnumSet.noneOf(MultiPrimaryMark.class);

    PrimaryState(ReplicaContext context, RecoveredState recovered) {
        super(context, recovered);
    }

    long heartbeatNanos() {
        return options.heartbeatInterval().toNanos();
    }

    void send(Member to, MultiPrimaryMessage message) {
        out.send(address(to), message);
    }

    /// Whether this replica and the members that pass the test are as many as a request has named.
    /// While members change, they must be enough of the old ones and enough of the new ones.
    boolean areEnough(ReplicaCount count, Predicate<Member> test) {
        if (isOne(count)) return true;
        List<ReplicaId> those = selfAnd(test);
        return areEnough(count, those, descriptor.configuration().voters())
                && areEnough(count, those, descriptor.configuration().outgoing());
    }

    private static boolean areEnough(
            ReplicaCount count, List<ReplicaId> those, Set<ReplicaId> side) {
        long there = side.stream().filter(those::contains).count();
        return there >= Math.min(count.resolve(side.size()), side.size());
    }

    static boolean isOne(ReplicaCount count) {
        return count.resolve(ReplicaCount.MAX, ReplicaCount.ONE) == 1;
    }

    List<ReplicaId> selfAnd(Predicate<Member> test) {
        List<ReplicaId> those = new ArrayList<>(List.of(self));
        for (Member member : otherMembers) if (test.test(member)) those.add(member.replica());
        return those;
    }

    /// Why the request cannot get the number of replicas that it names; empty if it can.
    Optional<Refusal> refusalOf(ReplicaCount count) {
        int replicas = descriptor.configuration().voters().size();
        if (count.isLocal() || count.number() > replicas)
            return Refusal.refused(
                    ErrorCode.LEVEL_UNAVAILABLE,
                    "a request to this multi_primary table cannot ask for "
                            + count
                            + " replicas; ask for one, majority, all, or at most "
                            + replicas);
        if (areEnough(count, member -> !isDead(member))) return Optional.empty();
        return Optional.of(tooFewReplicas(count));
    }

    Refusal tooFewReplicas(ReplicaCount count) {
        return new Refusal(
                ErrorCode.NO_QUORUM,
                "the request asks for "
                        + count
                        + " of the replicas of shard "
                        + shard()
                        + ": "
                        + describeLiveness()
                        + ". Retry, or ask for fewer replicas");
    }

    @Override
    public void mark(SiblingMark mark) {
        if (mark == SiblingMark.SIBLINGS_KEPT) mark(MultiPrimaryMark.CONCURRENT_VALUES_KEPT);
    }

    /// Publishes a coverage mark the first time it is reached.
    void mark(MultiPrimaryMark mark) {
        if (marked.add(mark)) out.publish(new ActorEvent.MarkReached(mark));
    }
}
