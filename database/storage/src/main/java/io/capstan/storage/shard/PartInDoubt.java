package io.capstan.storage.shard;

import io.capstan.core.id.ShardId;
import io.capstan.core.transaction.CommitVote;
import java.util.Optional;

/// The last prepared part of an attempt whose outcome `shard` has waited for too long.
///
/// `vote`: present if the shard has voted. `mayAbort`: the part is so old that recovery may abort
/// the attempt if it is undecided.
public record PartInDoubt(
        ShardId shard, PreparedPart part, Optional<CommitVote> vote, boolean mayAbort) {}
