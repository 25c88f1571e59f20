package io.capstan.gatewaysim.kafka.wire;

import org.apache.kafka.common.record.internal.RecordBatch;

/// The identity that InitProducerId gives out.
public record Producer(long id, short epoch) {
    /// A producer without idempotence.
    public static final Producer NONE =
            new Producer(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);
}
