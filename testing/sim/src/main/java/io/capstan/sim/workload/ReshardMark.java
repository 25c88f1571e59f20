package io.capstan.sim.workload;

import io.capstan.kernel.trace.CoverageMark;

/// What a long campaign with splits and merges must have done at least once.
public enum ReshardMark implements CoverageMark {
    HASH_SHARD_SPLIT,
    RANGE_SHARD_SPLIT,
    HASH_SHARDS_MERGED,
    RANGE_SHARDS_MERGED,

    /// A command reached the log of a shard that no longer had its rows.
    COMMAND_MET_NEW_BOUNDS,

    /// A repeated command was answered from a dedup record of another shard.
    RETRY_FOUND_INHERITED_RECORD,

    BATCH_OVER_SEVERAL_SHARDS,
    GET_OVER_SEVERAL_SHARDS,
    SCAN_OVER_SEVERAL_SHARDS
}
