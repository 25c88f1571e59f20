package io.capstan.replication.quorum.write;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Member;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/// Selects the spares that store a write while too few replicas are alive: as many as are missing
/// to W, and none while enough replicas answer.
///
/// Spares count if the table says so (`sloppy=on`) and the request leaves the number of replicas to
/// the table. A request for an explicit majority gets a majority of the replicas.
///
/// DeCandia et al., "Dynamo" (2007), section 4.6.
final class SpareSelector {
    private final QuorumState state;

    SpareSelector(QuorumState state) {
        this.state = state;
    }

    /// Whether spares count for this write.
    boolean areAllowedFor(Request request) {
        return state.policy.sloppy() && request.replicaCount().kind() == ReplicaCount.Kind.AS_TABLE;
    }

    /// Whether enough replicas and spares are alive for the write, as far as is known here.
    boolean hasLiveSloppyQuorum(int needed) {
        TreeSet<ReplicaId> alive = new TreeSet<>(liveReplicas());
        for (Member spare : state.descriptor.spares())
            if (!state.isDead(spare)) alive.add(spare.replica());
        return state.quorums().isSloppyQuorum(alive, needed);
    }

    /// This replica and all others that are not dead.
    private Collection<ReplicaId> liveReplicas() {
        TreeSet<ReplicaId> alive = new TreeSet<>(List.of(state.self));
        for (Member member : state.otherMembers)
            if (!state.isDead(member)) alive.add(member.replica());
        return alive;
    }

    /// The spares to ask at the start of a write, which also goes to all replicas that are not
    /// dead.
    List<Member> chooseInitially(PendingWrite writing) {
        return writing.sloppy ? chooseMissing(writing, liveReplicas()) : List.of();
    }

    /// The spares to ask for a write whose replicas do not answer; none if it has not waited for
    /// long.
    List<Member> chooseLater(PendingWrite writing) {
        if (!writing.sloppy || state.nanos() < writing.nextSparesNanos) return List.of();
        TreeSet<ReplicaId> there = new TreeSet<>(writing.holders);
        there.add(state.self);
        return chooseMissing(writing, there);
    }

    /// As many spares as `there` needs for a quorum; first those that were not asked before.
    private List<Member> chooseMissing(PendingWrite writing, Collection<ReplicaId> there) {
        writing.nextSparesNanos = state.nanos() + state.hintIntervalNanos();
        List<Member> inOrder = new ArrayList<>(state.descriptor.spares());
        inOrder.removeIf(spare -> state.isDead(spare) || there.contains(spare.replica()));
        inOrder.sort(
                (one, other) -> Boolean.compare(wasAsked(writing, one), wasAsked(writing, other)));
        List<Member> chosen = new ArrayList<>();
        TreeSet<ReplicaId> together = new TreeSet<>(there);
        for (Member spare : inOrder) {
            if (state.quorums().isSloppyQuorum(together, writing.needed)) break;
            together.add(spare.replica());
            chosen.add(spare);
            writing.sparesAsked.add(spare.replica());
        }
        return chosen;
    }

    private static boolean wasAsked(PendingWrite writing, Member spare) {
        return writing.sparesAsked.contains(spare.replica());
    }
}
