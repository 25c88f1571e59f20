package io.capstan.transaction.coordinator;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.shard.ShardDescriptor;
import java.util.Optional;

/// The first key of a commit. Whichever shard holds it decides, and a split or merge passes the
/// outcomes on with it. So coordinators with different catalogs cannot reach two decisions.
///
/// A `Commit` names the key, and a shard without it refuses. An `Abort` names none. Example:
/// coordinator 1 has sent the `Commit` to L, which then splits and gives the key to R. The client
/// asks coordinator 2, which commits in R. If coordinator 1 now believed an abort that L records,
/// the client would commit a second attempt. So an abort counts only if the answer shows the bounds
/// in which the key was looked up.
record DecidingKey(TableId table, Bytes routingKey) {
    /// Empty for the later parts of a large commit. Their deciding shard has prepared the first
    /// part, and so cannot lose the key before it has decided.
    static Optional<DecidingKey> of(CommitRequest commit, ShardDirectory directory) {
        if (!commit.preparedShards().isEmpty()) return Optional.empty();
        for (CommitRequest.TablePart part : commit.tables()) {
            Optional<Bytes> first =
                    new TableShards(directory, part.table()).firstRoutingKey(part.rows());
            if (first.isPresent()) return Optional.of(new DecidingKey(part.table(), first.get()));
        }
        return Optional.empty();
    }

    /// Empty if the table was dropped.
    Optional<ShardDescriptor> holder(ShardDirectory directory) {
        return directory.shardAt(table, routingKey);
    }
}
