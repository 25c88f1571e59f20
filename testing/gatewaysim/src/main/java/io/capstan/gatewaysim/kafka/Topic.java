package io.capstan.gatewaysim.kafka;

import io.capstan.gatewaysim.kafka.wire.Call;
import io.capstan.gatewaysim.kafka.wire.LogCalls;
import java.util.SortedMap;
import java.util.TreeMap;

/// A topic of the workload.
record Topic(
        String name,
        int partitions,
        boolean isCompacted,
        long retentionMillis,
        boolean isEventual) {
    /// Idempotent producers write it, and the [Processor]s and [Member]s consume it.
    static Topic events(boolean isEventual) {
        return new Topic("events", 2, false, PartitionLog.FOREVER, isEventual);
    }

    static final Topic RESULTS = new Topic("results", 2, false, PartitionLog.FOREVER, false);
    static final Topic STATE = new Topic("state", 1, true, PartitionLog.FOREVER, false);
    static final Topic RECENT = new Topic("recent", 1, false, 6_000, false);

    Call<Boolean> creation() {
        SortedMap<String, String> configs = isCompacted ? KafkaPlan.compaction() : new TreeMap<>();
        if (retentionMillis != PartitionLog.FOREVER)
            configs.put("retention.ms", Long.toString(retentionMillis));
        if (isEventual) configs.put("capstan.consistency", "eventual");
        // A transaction must reach its results on two shards. Each further one makes a run longer.
        if (!equals(RESULTS)) configs.put("capstan.shards", "1");
        return LogCalls.createTopic(name, partitions, configs);
    }
}
