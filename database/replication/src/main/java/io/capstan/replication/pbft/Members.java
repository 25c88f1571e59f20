package io.capstan.replication.pbft;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;

/// The members of one epoch, and the sizes that follow from their number. Any two quorums share f +
/// 1 voters, and so an honest one.
record Members(ShardDescriptor descriptor, List<ReplicaId> voters) {
    /// The fewest voters that tolerate a liar.
    static final int MIN_VOTERS = 4;

    static Members of(ShardDescriptor descriptor) {
        return new Members(descriptor, List.copyOf(descriptor.configuration().voters()));
    }

    /// f, the number of liars that are tolerated.
    static int faults(int voters) {
        return Math.max(0, voters - 1) / 3;
    }

    /// 2f + 1 of 3f + 1. Other numbers of voters occur while a table is resized.
    static int quorum(int voters) {
        return (voters + faults(voters)) / 2 + 1;
    }

    int quorum() {
        return quorum(voters.size());
    }

    /// f + 1: at least one of them is honest.
    int weakQuorum() {
        return faults(voters.size()) + 1;
    }

    long epoch() {
        return descriptor.epoch();
    }

    boolean isVoter(ReplicaId replica) {
        return voters.contains(replica);
    }

    ReplicaId primaryOf(long view) {
        return voters.isEmpty() ? ReplicaId.NONE : voters.get(placeOfPrimary(view));
    }

    /// The shard's id spreads the first primaries of a table over its nodes.
    int placeOfPrimary(long view) {
        return Math.floorMod(view + descriptor.shard().value(), voters.size());
    }

    /// The first view after `view` that the replica leads; the very next if it is no voter.
    long nextViewOf(ReplicaId replica, long view) {
        for (long next = view + 1; next <= view + voters.size(); next++)
            if (primaryOf(next).equals(replica)) return next;
        return view + 1;
    }

    NodeId nodeOf(ReplicaId replica) {
        return descriptor.nodeOf(replica).orElse(NodeId.NONE);
    }
}
