package io.capstan.transaction.coordinator;

import io.capstan.core.id.ShardId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.storage.shard.PartInDoubt;
import java.util.Map;

/// A commit protocol, as one node's coordinator runs it. It ends an attempt in one of two ways: for
/// the client, or for a shard that the client's coordinator has left in doubt. Both may run on
/// several nodes at once.
///
/// A protocol only decides. Shards reserve and write rows in the same way for all of them, and
/// [CommitFinisher] carries every decision to them.
interface AtomicCommit {
    /// Commits the attempt or prepares one part of it, and answers the request once. The answer is
    /// "aborted" only if no coordinator can commit the attempt any more.
    ///
    /// `rows`: by shard, not empty, and the shard of the first write first.
    void commit(Request request, CommitRequest commit, Map<ShardId, ReadWriteSet> rows);

    /// Tries once to end the doubt. The shard asks again for as long as it has the part.
    void recover(PartInDoubt doubt);
}
