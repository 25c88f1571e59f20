package io.capstan.storage.log;

/// The result of writing a batch.
public enum FlushResult {
    /// There was nothing to write.
    NOTHING,
    WRITTEN,
    /// The disk is full; the batch was written into the reserved space. New entries should be
    /// refused until [NodeLog#isFull] returns false.
    WRITTEN_INTO_RESERVE,
    /// The disk is full and the reserved space is used up. Nothing was written; the next flush
    /// tries the batch again.
    FULL,
    /// The device failed. This log never writes again, and the node must stop.
    FAILED
}
