package io.capstan.core.shard;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;

/// A step of a split or merge in one shard's log. Like a change of members it raises the epoch, so
/// of all the changes that were asked for in one epoch, at most one happens.
@Internal
public sealed interface ShardChange {
    /// New bounds raise the epoch to the next multiple of this.
    long EPOCHS_PER_BOUNDS = 1_000;

    /// The descriptor that the change leads to.
    default ShardDescriptor next(ShardDescriptor shard) {
        return withBounds(shard, shard.range().until(), shard.epoch() + 1);
    }

    /// Whether no transaction may be prepared in the shard when the change is applied.
    default boolean needsDrain() {
        return this instanceof Split || this instanceof Freeze;
    }

    /// Gives the rows from the routing key `boundary` on to the new shard `right`.
    record Split(Bytes boundary, ShardId right) implements ShardChange {
        @Override
        public ShardDescriptor next(ShardDescriptor parent) {
            return withBounds(parent, boundary, nextEpoch(parent.epoch()));
        }

        /// The new shard has the parent's voters, under the same replica ids. It has no learners:
        /// whoever added one would not know of its copy.
        public ShardDescriptor rightOf(ShardDescriptor parent) {
            return new ShardDescriptor(
                    right,
                    parent.table(),
                    parent.partitioning(),
                    new KeyRange(boundary, parent.range().until()),
                    nextEpoch(parent.epoch()),
                    parent.members().stream()
                            .filter(member -> parent.configuration().isVoter(member.replica()))
                            .toList(),
                    Configuration.ofVoters(parent.configuration().voters()));
        }
    }

    /// Makes the right side of a merge refuse all reads and writes, so that its state is final.
    record Freeze() implements ShardChange {}

    /// Takes over the rows up to `until` from the frozen right neighbour, which has `state` and
    /// `rightEpoch`. It has written and served nothing after `frozenAt`.
    record Merge(Bytes until, long rightEpoch, HybridTime frozenAt, Bytes state)
            implements ShardChange {
        @Override
        public ShardDescriptor next(ShardDescriptor left) {
            return withBounds(left, until, nextEpoch(Math.max(left.epoch(), rightEpoch)));
        }
    }

    /// Uses up the epoch, so that a delayed request for another change fails. Ends a freeze.
    record Cancel() implements ShardChange {}

    private static ShardDescriptor withBounds(ShardDescriptor shard, Bytes until, long epoch) {
        return new ShardDescriptor(
                shard.shard(),
                shard.table(),
                shard.partitioning(),
                new KeyRange(shard.range().from(), until),
                epoch,
                shard.members(),
                shard.configuration());
    }

    /// The epoch after a split or merge. For a merge, `epoch` is the later one of the two shards.
    static long nextEpoch(long epoch) {
        return (epoch / EPOCHS_PER_BOUNDS + 1) * EPOCHS_PER_BOUNDS;
    }
}
