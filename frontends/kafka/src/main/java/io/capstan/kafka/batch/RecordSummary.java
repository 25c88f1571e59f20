package io.capstan.kafka.batch;

import io.capstan.core.Bytes;

/// What the gateway needs to know of a record. `keyDigest` is empty unless somebody has asked for
/// it.
public record RecordSummary(
        int offsetDelta, long timestamp, boolean hasKey, Bytes keyDigest, boolean hasValue) {}
