package io.capstan.core.shard;

import io.capstan.core.Invariant;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.JointQuorum;
import io.capstan.core.quorum.MajorityQuorum;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// The membership configuration of a shard: its voters, the outgoing voters during a joint change,
/// and learners, which receive everything but do not vote. Leaderless tables may also have spares:
/// they hold no rows, but store writes for unreachable members.
///
/// Invariants
/// 1. No replica is voter and learner at once.
/// 2. `learnersNext` (voters that become learners when the joint change ends) are all outgoing
///    voters.
/// 3. Outside a joint change `outgoing` and `learnersNext` are empty.
/// 4. A spare has no other role.
///
/// Raft thesis 4.2.1 (learners), 4.3 (joint consensus); DeCandia et al., "Dynamo" (2007), section
/// 4.6 (spares).
public record Configuration(
        SortedSet<ReplicaId> voters,
        SortedSet<ReplicaId> outgoing,
        SortedSet<ReplicaId> learners,
        SortedSet<ReplicaId> learnersNext,
        SortedSet<ReplicaId> spares) {
    /// A configuration without spares.
    public Configuration(
            SortedSet<ReplicaId> voters,
            SortedSet<ReplicaId> outgoing,
            SortedSet<ReplicaId> learners,
            SortedSet<ReplicaId> learnersNext) {
        this(voters, outgoing, learners, learnersNext, new TreeSet<>());
    }

    public Configuration {
        voters = immutableCopy(voters);
        outgoing = immutableCopy(outgoing);
        learners = immutableCopy(learners);
        learnersNext = immutableCopy(learnersNext);
        spares = immutableCopy(spares);
        Invariant.check(
                Collections.disjoint(voters, learners), "voters %s, learners %s", voters, learners);
        Invariant.check(
                Collections.disjoint(outgoing, learners),
                "outgoing %s, learners %s",
                outgoing,
                learners);
        Invariant.check(
                outgoing.containsAll(learnersNext),
                "learners-to-be %s are no voters",
                learnersNext);
        for (ReplicaId spare : spares)
            Invariant.check(
                    !voters.contains(spare)
                            && !outgoing.contains(spare)
                            && !learners.contains(spare),
                    "spare %s holds rows",
                    spare);
    }

    /// A configuration with these voters and no change in progress.
    public static Configuration ofVoters(Collection<ReplicaId> voters) {
        return new Configuration(
                new TreeSet<>(voters), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    }

    /// The same configuration with other spares.
    public Configuration withSpares(Collection<ReplicaId> others) {
        return new Configuration(voters, outgoing, learners, learnersNext, new TreeSet<>(others));
    }

    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    public boolean isVoter(ReplicaId replica) {
        return voters.contains(replica) || outgoing.contains(replica);
    }

    public boolean isLearner(ReplicaId replica) {
        return learners.contains(replica);
    }

    public boolean isSpare(ReplicaId replica) {
        return spares.contains(replica);
    }

    public boolean contains(ReplicaId replica) {
        return isVoter(replica) || isLearner(replica) || isSpare(replica);
    }

    /// All replicas, ascending.
    public SortedSet<ReplicaId> allReplicas() {
        TreeSet<ReplicaId> all = new TreeSet<>(voters);
        all.addAll(outgoing);
        all.addAll(learners);
        all.addAll(spares);
        return Collections.unmodifiableSortedSet(all);
    }

    /// @deprecated use [#allReplicas]
    @Deprecated
    public SortedSet<ReplicaId> everyone() {
        return allReplicas();
    }

    public JointQuorum quorum() {
        return new JointQuorum(new MajorityQuorum(voters), new MajorityQuorum(outgoing));
    }

    private static SortedSet<ReplicaId> immutableCopy(SortedSet<ReplicaId> members) {
        return Collections.unmodifiableSortedSet(new TreeSet<>(members));
    }

    @Override
    public String toString() {
        return "voters="
                + quorum()
                + (learners.isEmpty() ? "" : " learners=" + learners)
                + (learnersNext.isEmpty() ? "" : " learners_next=" + learnersNext)
                + (spares.isEmpty() ? "" : " spares=" + spares);
    }
}
