package io.capstan.kafka.log;

/// A batch at its place in a partition.
public record StoredBatch(long lastOffset, Batch batch) {
    public long baseOffset() {
        return lastOffset - batch.lastOffsetDelta();
    }
}
