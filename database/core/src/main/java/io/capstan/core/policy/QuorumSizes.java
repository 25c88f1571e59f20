package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.quorum.ReplicaCount;

/// Computes how many replicas a request needs on a table with `replication=quorum`.
///
/// Such a table supports `linearizable` if it was created with `consistency=linearizable`, or if
/// its rows are registers (`conditional=on`). On such a table R and W are minimums for writes and
/// linearizable reads: a request may name more replicas, never fewer. A linearizable read asks as
/// many replicas as a write, because as many must hold what it returns. Weaker reads ask one
/// replica unless they name a number, or are [served as linearizable][#readsLinearizably].
///
/// For `local_majority` the numbers are 1, and a majority of the region's replicas is needed
/// besides.
public record QuorumSizes(TablePolicy policy) {
    public boolean supportsLinearizable() {
        return policy.consistency() instanceof Consistency.Linearizable || isConditional();
    }

    /// Whether every row is a register, so that writes may have conditions.
    public boolean isConditional() {
        return policy.quorum().filter(QuorumPolicy::conditional).isPresent();
    }

    /// Whether a read at this level is served as a linearizable one. A replica of a register may
    /// hold a proposal B that is never chosen: a read of it finds B, and the next one the earlier
    /// value A. So levels that must not go backwards need the register's majority.
    public boolean readsLinearizably(Consistency level) {
        return level.isAtLeast(
                isConditional() ? Consistency.MONOTONIC_READS : Consistency.LINEARIZABLE);
    }

    /// How many replicas a linearizable write asks for the newest version before it writes.
    public int timestampQuorum() {
        return quorumPolicy().readQuorum().resolve(policy.replicas());
    }

    /// How many replicas must hold a write before it is acknowledged.
    public int writeQuorum(ReplicaCount asked) {
        int usual = quorumPolicy().writeQuorum().resolve(policy.replicas());
        int named = asked.resolve(policy.replicas(), quorumPolicy().writeQuorum());
        return supportsLinearizable() ? Math.max(usual, named) : named;
    }

    /// How many replicas are certain to hold an acknowledged write. Spares may have replaced all of
    /// them but the coordinator.
    public int guaranteedHolders() {
        return quorumPolicy().sloppy()
                ? 1
                : quorumPolicy().writeQuorum().resolve(policy.replicas());
    }

    /// How many replicas must answer a read at this level.
    public int readQuorum(Consistency level, ReplicaCount asked) {
        int replicas = policy.replicas();
        if (!supportsLinearizable()) return asked.resolve(replicas, quorumPolicy().readQuorum());
        if (!readsLinearizably(level)) return asked.resolve(replicas, ReplicaCount.ONE);
        int least = Math.max(timestampQuorum(), quorumPolicy().writeQuorum().resolve(replicas));
        return Math.max(least, asked.resolve(replicas, quorumPolicy().readQuorum()));
    }

    /// Whether a read that names this count needs a majority of its region's replicas.
    public boolean readsLocally(ReplicaCount asked) {
        return isLocal(asked, quorumPolicy().readQuorum());
    }

    public boolean writesLocally(ReplicaCount asked) {
        return isLocal(asked, quorumPolicy().writeQuorum());
    }

    private static boolean isLocal(ReplicaCount asked, ReplicaCount usual) {
        return (asked.kind() == ReplicaCount.Kind.AS_TABLE ? usual : asked).isLocal();
    }

    /// Whether the policy names `local_majority`; false for other protocols.
    public boolean hasLocalQuorum() {
        return policy.quorum()
                .filter(its -> its.readQuorum().isLocal() || its.writeQuorum().isLocal())
                .isPresent();
    }

    /// The fewest of so many replicas that suffice for a read, a write or a register's majority,
    /// leaving aside `local_majority`.
    public int smallestQuorum(int replicas) {
        ReplicaCount reads = quorumPolicy().readQuorum();
        int read = reads.isLocal() ? replicas : reads.resolve(replicas);
        int write = quorumPolicy().writeQuorum().isLocal() ? replicas : guaranteedHolders();
        return Math.min(replicas / 2 + 1, Math.min(read, write));
    }

    private QuorumPolicy quorumPolicy() {
        return policy.quorum().orElseThrow();
    }
}
