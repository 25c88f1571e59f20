package io.capstan.node.recovery;

import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.id.ShardId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import java.util.List;

/// What one survivor has of a shard, once its whole log is applied.
///
/// - `term`, `index`, `stamp`: those of the last entry.
/// - `intact`: the replica has lost no record of its log.
/// - `boundsChanges`: the splits and merges that led to this state, and that only the log had.
/// - `prepared`: the transactions that wait for their decision here.
record ShardCopy(
        Member member,
        ShardDescriptor descriptor,
        long term,
        long index,
        HybridTime stamp,
        boolean intact,
        List<BoundsEntry> boundsChanges,
        List<Attempt> prepared) {
    /// An entry of `term` that gave the shard the bounds of this version.
    record BoundsEntry(ShardId shard, long term, long version) {}

    ShardId shard() {
        return descriptor.shard();
    }

    /// Whether this state rests on a split or merge that was never committed: `other` has an entry
    /// of a later term, and not that one.
    boolean isRefutedBy(ShardCopy other) {
        return boundsChanges.stream()
                .anyMatch(entry ->
                        entry.shard().equals(other.shard())
                                && other.term > entry.term()
                                && BoundsVersion.of(other.descriptor) < entry.version());
    }
}
