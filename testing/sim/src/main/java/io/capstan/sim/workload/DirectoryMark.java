package io.capstan.sim.workload;

import io.capstan.kernel.trace.CoverageMark;

/// What a long campaign with directory tables must have done at least once.
public enum DirectoryMark implements CoverageMark {
    PARTITION_PLACED,
    /// A partition's shard got other nodes while the job that moves it ran.
    PARTITION_CHANGED_NODES,
    PARTITION_RESET,
    PARTITION_MOVE_CANCELLED
}
