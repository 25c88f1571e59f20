package io.capstan.etcd.keyspace;

import io.capstan.kernel.program.ProgramRows;

/// How many rows and bytes a run may examine before a scan ends early. Deleted keys count, since
/// they stay until a compaction.
enum ScanLimit {
    /// One entry of a deletion, on the event loop of every replica.
    DELETION(1 << 14, 8 << 20),
    PAGE(1 << 16, 32 << 20),
    /// Half of a query's budget. A longer range is read in pages.
    RANGE(1 << 21, 512 << 20),
    /// For what cannot be continued. The program's budget refuses it instead.
    NONE(0, 0);

    private final int steps;
    private final int bytes;

    ScanLimit(int steps, int bytes) {
        this.steps = steps;
        this.bytes = bytes;
    }

    boolean isReachedBy(ProgramRows rows) {
        return this != NONE && rows.hasUsed(steps, bytes);
    }
}
