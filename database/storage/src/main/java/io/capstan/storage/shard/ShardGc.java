package io.capstan.storage.shard;

import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvBatch;
import java.util.List;

/// Garbage collection of one shard, in bounded steps. It removes whatever no reader can see any
/// more. A restart loses its progress, which only costs another pass.
public interface ShardGc {
    /// The job that examines up to `limit` rows or versions. It must be run. The store must have
    /// the batch of the last step.
    StoreJob<?> beginStep(HybridTime horizon, int limit);

    /// After the job, and only if the shard has the same [ShardRows]: adds the deletions to
    /// `batch`. Returns whether the pass is complete.
    boolean endStep(KvBatch batch);

    /// From the next step on, a table of cells keeps later deletions, or marks in their place.
    default void keepDeletionsAfter(HybridTime time) {}

    /// A whole step on this thread.
    default boolean runStep(HybridTime horizon, int limit, KvBatch batch) {
        beginStep(horizon, limit).runHere();
        return endStep(batch);
    }

    /// The earliest expiry of its own among the rows that were examined and need another pass;
    /// [HybridTime#MAX] if there is none.
    HybridTime nextExpiry();

    /// After a complete pass: the ranges of store keys where it has removed a large part.
    List<KeyRange> takeEmptiedRanges();
}
