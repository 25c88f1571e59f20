package io.capstan.replication.pbft.message;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.keys.Digests;
import io.capstan.core.time.HybridTime;

/// The end of a batch: its sequence number and digest, and the index and stamp of its last entry.
/// The state of a shard follows from its batches, so the digest stands for that state too.
public record Checkpoint(
        long sequence, Bytes digest, long index, HybridTime stamp, long firstView) {
    /// Before the first batch.
    public static Checkpoint start(ShardId shard) {
        return new Checkpoint(
                0, Digests.sha256(Bytes.ofLong(shard.value())), 0, HybridTime.ZERO, 0);
    }

    /// The end of the batch that follows this one.
    public Checkpoint after(Batch next) {
        return new Checkpoint(
                next.sequence(),
                next.digest(),
                index + next.entries(),
                new HybridTime(next.stamp().value() + next.entries() - 1),
                next.firstView());
    }

    @Override
    public String toString() {
        return sequence + ":" + Chain.abbreviate(digest) + "@" + index;
    }
}
