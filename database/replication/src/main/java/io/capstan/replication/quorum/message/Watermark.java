package io.capstan.replication.quorum.message;

import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;

/// A coordinator's statement about its own mutations: every mutation that it numbered at or before
/// `closedTime` (by its hybrid clock) and sent to anybody is among the numbers up to `lastNumbers`.
///
/// - `lastNumbers`: for each epoch in which the coordinator numbered mutations, the last number.
/// - `closedTime`: [HybridTime#ZERO] if it cannot say.
/// - `sentTime`: when it made the statement, by its hybrid clock; for a read repair, when the read
///   began.
/// - `epoch`: the shard's epoch that it uses.
public record Watermark(
        VectorClock lastNumbers, HybridTime closedTime, HybridTime sentTime, long epoch) {
    /// The same statement, for rows that were read at this time.
    public Watermark withSentTime(HybridTime lookedUp) {
        return new Watermark(lastNumbers, closedTime, lookedUp, epoch);
    }
}
