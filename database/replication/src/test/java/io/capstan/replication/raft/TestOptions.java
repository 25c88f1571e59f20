package io.capstan.replication.raft;

import io.capstan.kernel.protocol.ReplicationOptions;
import java.time.Duration;
import java.util.function.Consumer;

/// Builds options that differ from the defaults.
final class TestOptions {
    int appendEntries = ReplicationOptions.DEFAULT.maxAppendEntries();
    int inflightAppends = ReplicationOptions.DEFAULT.maxInflightAppends();
    int uncommittedEntries = ReplicationOptions.DEFAULT.maxUncommittedEntries();
    int pendingReads = ReplicationOptions.DEFAULT.maxPendingReads();
    int retained = ReplicationOptions.DEFAULT.retainedEntries();
    int snapshotsAtOnce = ReplicationOptions.DEFAULT.snapshotsAtOnce();
    int snapshotBytesPerSecond = ReplicationOptions.DEFAULT.snapshotBytesPerSecond();
    int promotionLag = ReplicationOptions.DEFAULT.promotionLag();
    Duration quiesceAfter = Duration.ofDays(1);
    boolean leases = true;

    private TestOptions() {}

    static ReplicationOptions with(Consumer<TestOptions> change) {
        TestOptions options = new TestOptions();
        change.accept(options);
        return options.build();
    }

    private ReplicationOptions build() {
        ReplicationOptions d = ReplicationOptions.DEFAULT;
        return new ReplicationOptions(
                d.heartbeatInterval(),
                d.electionTimeout(),
                d.maxClockDrift(),
                d.maxClockErrorMillis(),
                appendEntries,
                d.maxAppendBytes(),
                inflightAppends,
                d.maxInflightBytes(),
                uncommittedEntries,
                d.maxUncommittedBytes(),
                pendingReads,
                retained,
                d.snapshotChunkBytes(),
                snapshotsAtOnce,
                snapshotBytesPerSecond,
                promotionLag,
                quiesceAfter,
                leases,
                d.maxCellRowBytes());
    }
}
