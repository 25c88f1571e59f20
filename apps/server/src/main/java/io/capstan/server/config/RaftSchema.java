package io.capstan.server.config;

import io.capstan.kernel.protocol.ReplicationOptions;
import java.time.Duration;
import java.util.List;

/// Settings of replication and catch-up. [ReplicationOptions] explains each of them and has the
/// defaults.
final class RaftSchema {
    private static final ReplicationOptions DEFAULTS = ReplicationOptions.DEFAULT;
    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long MILLION = 1_000_000;

    static final Setting<Duration> HEARTBEAT_INTERVAL =
            Setting.of(
                    "raft.heartbeat_interval",
                    RangeType.time(Duration.ofMillis(5), Duration.ofSeconds(10)),
                    DEFAULTS.heartbeatInterval(),
                    "The interval between a leader's heartbeats while its shard is active.");

    static final Setting<Duration> ELECTION_TIMEOUT =
            Setting.of(
                            "raft.election_timeout",
                            RangeType.time(Duration.ofMillis(50), Duration.ofMinutes(1)),
                            DEFAULTS.electionTimeout(),
                            "The minimum time without a leader before a follower starts an"
                                    + " election; the maximum is twice as long.")
                    .asClusterWide();

    static final Setting<Boolean> LEASES =
            Setting.of(
                    "raft.leases",
                    new SwitchType(),
                    DEFAULTS.leases(),
                    "Whether a leader with a valid lease answers reads without contacting its"
                            + " followers.");

    static final Setting<Long> APPEND_ENTRIES =
            Setting.of(
                    "raft.append_entries",
                    RangeType.count("entries", 1, 65_536),
                    (long) DEFAULTS.maxAppendEntries(),
                    "The maximum number of entries in one message to a follower.");

    /// A single entry may be larger; a frame with it is still within its limit.
    static final Setting<Long> APPEND_SIZE =
            Setting.of(
                    "raft.append_size",
                    RangeType.size(4 * KIB, 4 * MIB),
                    (long) DEFAULTS.maxAppendBytes(),
                    "The maximum size of one message to a follower; a single larger entry is"
                            + " still sent.");

    static final Setting<Long> INFLIGHT_APPENDS =
            Setting.of(
                    "raft.inflight_appends",
                    RangeType.count("messages", 1, 4_096),
                    (long) DEFAULTS.maxInflightAppends(),
                    "The maximum number of unacknowledged messages to one follower; then the"
                            + " leader waits.");

    static final Setting<Long> INFLIGHT_SIZE =
            Setting.of(
                    "raft.inflight_size",
                    RangeType.size(64 * KIB, GIB),
                    (long) DEFAULTS.maxInflightBytes(),
                    "The maximum number of unacknowledged bytes to one follower; then the leader"
                            + " waits.");

    static final Setting<Long> UNCOMMITTED_ENTRIES =
            Setting.of(
                    "raft.uncommitted_entries",
                    RangeType.count("entries", 1, MILLION),
                    (long) DEFAULTS.maxUncommittedEntries(),
                    "The maximum number of uncommitted entries of a shard; then writes are"
                            + " refused (CAP-1103).");

    static final Setting<Long> UNCOMMITTED_SIZE =
            Setting.of(
                    "raft.uncommitted_size",
                    RangeType.size(MIB, GIB),
                    (long) DEFAULTS.maxUncommittedBytes(),
                    "The maximum number of uncommitted bytes of a shard; then writes are refused"
                            + " (CAP-1103).");

    static final Setting<Long> PENDING_READS =
            Setting.of(
                    "raft.pending_reads",
                    RangeType.count("reads", 1, MILLION),
                    (long) DEFAULTS.maxPendingReads(),
                    "The maximum number of reads of a shard that wait for a leadership check;"
                            + " then reads are refused (CAP-1103).");

    static final Setting<Long> RETAINED_ENTRIES =
            Setting.of(
                    "raft.retained_entries",
                    RangeType.count("entries", 16, 10 * MILLION),
                    (long) DEFAULTS.retainedEntries(),
                    "The number of applied entries that stay in the log for followers that lag behind; for one that is down, about 32 MiB of them at most.");

    static final Setting<Long> PROMOTION_LAG =
            Setting.of(
                    "raft.promotion_lag",
                    RangeType.count("entries", 0, MILLION),
                    (long) DEFAULTS.promotionLag(),
                    "How many entries a new replica may lag behind when it becomes a voter.");

    static final Setting<Duration> QUIESCE_AFTER =
            Setting.of(
                    "raft.quiesce_after",
                    RangeType.time(Duration.ofMillis(100), Duration.ofDays(1)),
                    DEFAULTS.quiesceAfter(),
                    "How long a shard must be idle before its heartbeats stop.");

    static final Setting<Long> SNAPSHOT_CHUNK =
            Setting.of(
                    "snapshot.chunk_size",
                    RangeType.size(4 * KIB, 4 * MIB),
                    (long) DEFAULTS.snapshotChunkBytes(),
                    "The approximate size of one chunk of a snapshot.");

    static final Setting<Long> SNAPSHOTS_AT_ONCE =
            Setting.of(
                    "snapshot.at_once",
                    RangeType.count("snapshots", 1, 64),
                    (long) DEFAULTS.snapshotsAtOnce(),
                    "The number of followers of a shard that may receive snapshots at the same"
                            + " time.");

    static final Setting<Long> SNAPSHOT_RATE =
            Setting.of(
                    "snapshot.rate",
                    RangeType.size(64 * KIB, GIB),
                    (long) DEFAULTS.snapshotBytesPerSecond(),
                    "The maximum number of snapshot bytes that a shard's leader sends per second.");

    static final List<Setting<?>> ALL =
            List.of(
                    HEARTBEAT_INTERVAL,
                    ELECTION_TIMEOUT,
                    LEASES,
                    APPEND_ENTRIES,
                    APPEND_SIZE,
                    INFLIGHT_APPENDS,
                    INFLIGHT_SIZE,
                    UNCOMMITTED_ENTRIES,
                    UNCOMMITTED_SIZE,
                    PENDING_READS,
                    RETAINED_ENTRIES,
                    PROMOTION_LAG,
                    QUIESCE_AFTER,
                    SNAPSHOT_CHUNK,
                    SNAPSHOTS_AT_ONCE,
                    SNAPSHOT_RATE);

    private RaftSchema() {}
}
