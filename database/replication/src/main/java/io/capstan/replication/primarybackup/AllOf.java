package io.capstan.replication.primarybackup;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.Quorum;
import io.capstan.core.quorum.VoteResult;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The quorum that needs every one of its members.
record AllOf(SortedSet<ReplicaId> members) implements Quorum {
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
        for (ReplicaId member : members) least = Math.min(least, acknowledged.applyAsLong(member));
        return least;
    }
}
