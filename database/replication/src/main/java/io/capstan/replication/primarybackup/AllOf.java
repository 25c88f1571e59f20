package io.capstan.replication.primarybackup;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.Quorum;
import io.capstan.core.quorum.VoteResult;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The quorum that needs every one of its members.
final class AllOf implements Quorum {
    private final SortedSet<ReplicaId> members;

    /// The same members, because [#reached] runs at every acknowledgement.
    private final ReplicaId[] array;

    AllOf(SortedSet<ReplicaId> members) {
        this.members = members;
        array = members.toArray(ReplicaId[]::new);
    }

    @Override
    public SortedSet<ReplicaId> members() {
        return members;
    }

    @Override
    public VoteResult voteResult(Function<ReplicaId, @Nullable Boolean> answers) {
        VoteResult result = VoteResult.WON;
        for (ReplicaId member : members) {
            Boolean answer = answers.apply(member);
            if (answer == null) result = VoteResult.PENDING;
            else if (!answer) return VoteResult.LOST;
        }
        return result;
    }

    @Override
    public long reached(ToLongFunction<ReplicaId> acknowledged) {
        long least = Long.MAX_VALUE;
        for (ReplicaId member : array) least = Math.min(least, acknowledged.applyAsLong(member));
        return least;
    }
}
