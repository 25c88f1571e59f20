package io.capstan.kernel.protocol;

import io.capstan.core.Invariant;
import java.time.Duration;

/// The settings of log-based replication. They bound every queue and batch of a replica.
///
/// - `heartbeatInterval`: how often an active leader sends heartbeats; the default is 100 ms.
/// - `electionTimeout`: the minimum time without a leader before a follower starts an election; the
///   actual time is drawn from [t, 2t). Default 1 s, at least three heartbeats.
/// - `maxClockDrift`: how much two monotonic clocks may differ in rate; a lease is shortened by it.
///   Default 0.01.
/// - `maxClockErrorMillis`: the largest error of a wall clock. Default 250.
/// - `maxAppendEntries`, `maxAppendBytes`: the most in one append message. Defaults 1,024 and 1
///   MiB.
/// - `maxInflightAppends`, `maxInflightBytes`: the most appends and bytes in flight to one
///   follower. Defaults 64 and 4 MiB; beyond that the leader waits for acknowledgements.
/// - `maxUncommittedEntries`, `maxUncommittedBytes`: the most entries and bytes appended but not
///   committed. Beyond that commands are refused with `CAP-1103`. Defaults 16,384 and 64 MiB.
/// - `maxPendingReads`: the most reads that wait for a confirmation. Beyond that reads are refused
///   with `CAP-1103`. Default 65,536.
/// - `retainedEntries`: how many applied entries stay in the log for slow followers when the log is
///   compacted. Default 16,384.
/// - `snapshotChunkBytes`, `snapshotsAtOnce`, `snapshotBytesPerSecond`: the size of a snapshot
///   chunk, how many snapshots a leader sends at once, and their rate limit. Defaults 256 KiB, 2,
///   64 MiB/s.
/// - `promotionLag`: a learner may become a voter once its match index is within this many entries
///   of the leader's last index. Default 256.
/// - `quiesceAfter`: how long a shard must be idle and caught up before it stops its heartbeats.
///   Default 5 s.
/// - `leases`: whether a leader may answer reads under its lease. Default true.
/// - `maxCellRowBytes`: the most live bytes in a row of cells. 2 MiB; only simulations lower it.
public record ReplicationOptions(
        Duration heartbeatInterval,
        Duration electionTimeout,
        double maxClockDrift,
        long maxClockErrorMillis,
        int maxAppendEntries,
        int maxAppendBytes,
        int maxInflightAppends,
        int maxInflightBytes,
        int maxUncommittedEntries,
        int maxUncommittedBytes,
        int maxPendingReads,
        int retainedEntries,
        int snapshotChunkBytes,
        int snapshotsAtOnce,
        int snapshotBytesPerSecond,
        int promotionLag,
        Duration quiesceAfter,
        boolean leases,
        int maxCellRowBytes) {
    public static final ReplicationOptions DEFAULT =
            new ReplicationOptions(
                    Duration.ofMillis(100),
                    Duration.ofSeconds(1),
                    0.01,
                    250,
                    1024,
                    1 << 20,
                    64,
                    4 << 20,
                    16_384,
                    64 << 20,
                    65_536,
                    16_384,
                    256 << 10,
                    2,
                    64 << 20,
                    256,
                    Duration.ofSeconds(5),
                    true,
                    2 << 20);

    public ReplicationOptions {
        Invariant.check(
                electionTimeout.compareTo(heartbeatInterval.multipliedBy(3)) >= 0,
                "election timeout %s is below three heartbeats of %s",
                electionTimeout,
                heartbeatInterval);
        Invariant.check(maxClockDrift >= 0 && maxClockDrift < 0.5, "clock drift %s", maxClockDrift);
    }

    public ReplicationOptions withMaxCellRowBytes(int bytes) {
        return new ReplicationOptions(
                heartbeatInterval,
                electionTimeout,
                maxClockDrift,
                maxClockErrorMillis,
                maxAppendEntries,
                maxAppendBytes,
                maxInflightAppends,
                maxInflightBytes,
                maxUncommittedEntries,
                maxUncommittedBytes,
                maxPendingReads,
                retainedEntries,
                snapshotChunkBytes,
                snapshotsAtOnce,
                snapshotBytesPerSecond,
                promotionLag,
                quiesceAfter,
                leases,
                bytes);
    }
}
