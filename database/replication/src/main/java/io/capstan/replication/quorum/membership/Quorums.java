package io.capstan.replication.quorum.membership;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Which replicas form a quorum for a read or a write: `needed` of the members, and while members
/// change, `needed` of the old ones *and* `needed` of the new ones. All code that counts replicas
/// uses this type.
///
/// How to use it: collect *which* replicas have answered (never how many), and ask [#isQuorum]
/// after each answer, on the current [io.capstan.replication.quorum.state.QuorumState#quorums].
/// Members may change between a message and its answers; the current members decide.
///
/// Invariant: with R + W > N, the replicas of a read overlap those of every write that was
/// acknowledged before it, even if the two coordinators use different epochs: two epochs that may
/// be in force at the same time share the old members or the new ones.
///
/// A replica that has lost its data leaves the old members at once. The remaining ones may then be
/// fewer than a request asks for, and all of them together are enough.
///
/// While a table that uses majorities changes its number of replicas, requests ask for
/// `largerMajority`, and that means a majority of each side, at least `smallerMajority`. Otherwise
/// three replicas that grow to five would tolerate no failure. At other times both are 0.
///
/// Raft thesis 4.3 (joint consensus), for quorums of any size.
public record Quorums(Configuration configuration, int smallerMajority, int largerMajority) {
    public Quorums(Configuration configuration) {
        this(configuration, 0, 0);
    }

    /// For a table with majorities on its way from one number of replicas to another.
    public static Quorums ofMajorities(Configuration configuration, int from, int to) {
        return new Quorums(configuration, Math.min(from, to) / 2 + 1, Math.max(from, to) / 2 + 1);
    }

    /// Whether a majority may be fewer than this number of replicas, although `largerMajority` is
    /// not.
    public boolean mayLower(int number) {
        return number > smallerMajority && number <= largerMajority;
    }

    /// The number of replicas of a row: N.
    public int replicas() {
        return configuration.voters().size();
    }

    /// Whether these replicas hold, or have answered, what `needed` of N are to.
    public boolean isQuorum(Collection<ReplicaId> those, int needed) {
        return hasEnough(configuration.voters(), those, needed)
                && hasEnough(configuration.outgoing(), those, needed);
    }

    /// As [#isQuorum], where a spare stands for any replica that is not among them. At least one of
    /// the old and one of the new members is: what those hold alone that go would go with them.
    public boolean isSloppyQuorum(Collection<ReplicaId> those, int needed) {
        int spares = 0;
        for (ReplicaId spare : configuration.spares()) if (those.contains(spare)) spares++;
        return isQuorum(those, Math.max(1, needed - spares));
    }

    private boolean hasEnough(SortedSet<ReplicaId> side, Collection<ReplicaId> those, int needed) {
        int there = 0;
        for (ReplicaId member : side) if (those.contains(member)) there++;
        int ofSide =
                needed == largerMajority ? Math.max(smallerMajority, side.size() / 2 + 1) : needed;
        return there >= Math.min(ofSide, side.size());
    }

    /// Picks members in the given order until they and `there` form a quorum; all that contribute,
    /// if there are not enough.
    public List<Member> choose(Collection<ReplicaId> there, List<Member> inOrder, int needed) {
        List<Member> chosen = new ArrayList<>();
        TreeSet<ReplicaId> together = new TreeSet<>(there);
        for (Member member : inOrder) {
            if (isQuorum(together, needed)) break;
            if (!contributes(member.replica(), together, needed)) continue;
            together.add(member.replica());
            chosen.add(member);
        }
        return chosen;
    }

    private boolean contributes(ReplicaId replica, Collection<ReplicaId> together, int needed) {
        return !together.contains(replica)
                && (contributes(configuration.voters(), replica, together, needed)
                        || contributes(configuration.outgoing(), replica, together, needed));
    }

    private boolean contributes(
            SortedSet<ReplicaId> side,
            ReplicaId replica,
            Collection<ReplicaId> together,
            int needed) {
        return side.contains(replica) && !hasEnough(side, together, needed);
    }
}
