package io.capstan.storage.shard;

import io.capstan.core.id.ShardId;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitVote;
import java.util.Optional;

/// The last prepared part of an attempt whose outcome `shard` has waited for too long.
///
/// `vote`: present if the shard has voted in a three-phase commit. `mayAbort`: the part is so old
/// that recovery may abort the attempt if it is undecided.
public record PartInDoubt(
        ShardId shard, PreparedPart part, Optional<CommitVote> vote, boolean mayAbort) {

    /// Whose recovery ends it. Until it votes, a shard of a three-phase commit is its own decider,
    /// which is the case of two-phase commit.
    public CommitProtocol protocol() {
        return vote.isPresent() ? CommitProtocol.THREE_PHASE : CommitProtocol.TWO_PHASE;
    }
}
