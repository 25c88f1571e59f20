package io.capstan.transaction.coordinator;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitVote;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// The shards that vote on an attempt, and their quorums in a three-phase commit.
///
/// A quorum is a majority, or half of the voters with the first one among them. So two shards are
/// no less available than in a two-phase commit.
///
/// The voters whose tables still exist are a quorum too, all together; otherwise they would wait
/// for ever. They overlap every other quorum, unless the dropped voters are one by themselves.
record Voters(Attempt attempt, List<ShardId> shards) {

    TransactionCommand.Voter voter(ShardId shard) {
        return new TransactionCommand.Voter(attempt, shards, shard);
    }

    List<ShardId> remaining(ShardDirectory directory) {
        return shards.stream().filter(shard -> !directory.isDropped(shard)).toList();
    }

    /// The commit timestamp, which is the same for everybody who has all votes.
    static HybridTime timeAfter(List<CommitVote> votes) {
        return Collections.max(votes, Comparator.comparing(CommitVote::votedAt)).votedAt().next();
    }

    boolean isQuorum(Set<ShardId> some, List<ShardId> remaining) {
        int weight = 2 * some.size() + (some.contains(shards.getFirst()) ? 1 : 0);
        return weight > shards.size() || some.size() == remaining.size();
    }
}
